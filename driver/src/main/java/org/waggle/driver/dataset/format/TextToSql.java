package org.waggle.driver.dataset.format;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.executor.prompt.task.RowTask;

/** Spider, BIRD, SynSQL and SkyRL-SQL: a question, its reference query, and {@code db_id} to choose the database. */
record TextToSql() implements DatasetFormat {
    private static final String DATABASE = "db_id";
    private static final Pattern QUERY = Pattern.compile("(?i)[\\s(]*(select\\s|with\\s.*\\bas\\b)");

    @Override
    public String name() {
        return "text-to-SQL";
    }

    @Override
    public void assign(Roles roles) {
        // verl nests it. Its ground truth stays whole, because a reward function may read the other fields.
        roles.assign(DATABASE, DATABASE, "reward_model.ground_truth.db_id", "extra_info.db_id");
        if (roles.has(RowTask.PROMPT) || (roles.has(DATABASE) && !roles.has(RowTask.COMPLETION))) {
            reference(roles).ifPresent(column -> roles.assign(RowTask.ANSWER, column));
        }
        if (roles.has(DATABASE) && roles.has(RowTask.PROMPT)) {
            roles.assign(RowTask.INPUT, "evidence", "external_knowledge");
        }
    }

    /**
     * Returns the column with the reference SQL query. The name alone is not enough: Spider's {@code sql} is a parse
     * tree, and elsewhere {@code query} may be a search query.
     */
    private static Optional<String> reference(Roles roles) {
        return Stream.of("sql", "query", "gold_sql", "sql_query")
                .flatMap(name -> roles.free(name).stream())
                .filter(column -> roles.schema().sample(column).isTextual())
                .filter(column -> roles.has(DATABASE)
                        || QUERY.matcher(roles.schema().sample(column).asText()).lookingAt())
                .findFirst();
    }

    @Override
    public boolean matches(Roles roles) {
        return roles.has(DATABASE) && roles.has(RowTask.ANSWER);
    }
}
