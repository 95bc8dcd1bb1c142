package own;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.CompletionReward;

@Doc("The last digit of the length; leaves the number of its process in a folder.")
public record Witness(@Doc("The folder.") String folder) implements CompletionReward {
    @Override
    public double score(Problem problem, Completion completion) {
        try {
            Files.writeString(
                    Path.of(folder, String.valueOf(ProcessHandle.current().pid())), "here");
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        return completion.length() % 10;
    }
}
