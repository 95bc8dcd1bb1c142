package org.waggle.executor.prompt.task;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Shorthand;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Resource;
import org.waggle.executor.text.tokenizer.Truncation;

@Doc("A dataset in files. It is read once at the start and stored as a snapshot in the run folder.")
public record Dataset(
        @Shorthand
        @Resource(Resource.Kind.DATA)
        @Doc("File, folder or glob such as data/train-*.parquet, as a local path or Hadoop URI.")
        String path,

        @Auto(Choice.FORMAT) @Doc("File format. In a folder, only files with its extensions are read.")
        DataFormat format,

        Map<String, String> columns,
        Map<String, String> extract,

        HeldOut heldOut,

        int maxTokens,
        BadRowAction tooLong,
        BadRowAction invalid,
        Decontamination decontaminate,
        Truncation truncate,
        Preprocessing preprocessing,
        String inputCol,
        String labelCol,
        String labelType)
        implements RowTask {
    public Dataset {
        Check.that(!path.isBlank(), "path", "''", "must name files");
        columns = ColumnRoles.completed(columns);
        ColumnRoles.check(columns, extract, maxTokens);
        extract = Collections.unmodifiableMap(new TreeMap<>(extract));
    }

    /** Returns a dataset that is read whole: without a held-out split, a length limit or decontamination. */
    public static Dataset whole(
            String path, DataFormat format, Map<String, String> columns, BadRowAction tooLong, BadRowAction invalid) {
        return new Dataset(
                path,
                format,
                columns,
                Map.of(),
                new HeldOut.Share(0),
                Integer.MAX_VALUE,
                tooLong,
                invalid,
                new Decontamination.None(),
                Truncation.NONE,
                new Preprocessing.Standard(),
                "",
                "",
                "");
    }
}
