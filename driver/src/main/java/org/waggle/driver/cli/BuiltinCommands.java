package org.waggle.driver.cli;

import org.waggle.driver.cli.evaluation.EvaluateCommand;
import org.waggle.driver.cli.evaluation.RewardCommand;
import org.waggle.driver.cli.hardware.BenchCommand;
import org.waggle.driver.cli.hardware.DoctorCommand;
import org.waggle.driver.cli.hardware.InstallGpuCommand;
import org.waggle.driver.cli.inference.GenerateCommand;
import org.waggle.driver.cli.inference.LogprobsCommand;
import org.waggle.driver.cli.inference.PlayCommand;
import org.waggle.driver.cli.inference.TokenizeCommand;
import org.waggle.driver.cli.results.AuditCommand;
import org.waggle.driver.cli.results.ExportCommand;
import org.waggle.driver.cli.results.ReportCommand;
import org.waggle.driver.cli.results.RolloutsCommand;
import org.waggle.driver.cli.training.CheckCommand;
import org.waggle.driver.cli.training.CompareCommand;
import org.waggle.driver.cli.training.MethodsCommand;
import org.waggle.driver.cli.training.ScheduledCommand;
import org.waggle.driver.cli.training.SwarmKeyCommand;
import org.waggle.driver.cli.training.TrainCommand;

/** Registers the commands of the core, in the order of {@code --help}. */
final class BuiltinCommands implements CommandPlugin {
    @Override
    public void register(CommandRegistry commands) {
        commands.add(new TrainCommand())
                .add(new ScheduledCommand())
                .add(new CheckCommand())
                .add(new MethodsCommand())
                .add(new DoctorCommand())
                .add(new InstallGpuCommand())
                .add(new EvaluateCommand())
                .add(new GenerateCommand())
                .add(new PlayCommand())
                .add(new LogprobsCommand())
                .add(new TokenizeCommand())
                .add(new RewardCommand())
                .add(new ExportCommand())
                .add(new CompareCommand())
                .add(new ReportCommand())
                .add(new AuditCommand())
                .add(new RolloutsCommand())
                .add(new SwarmKeyCommand())
                .add(new BenchCommand());
    }
}
