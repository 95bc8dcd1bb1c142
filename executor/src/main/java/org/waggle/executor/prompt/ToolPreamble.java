package org.waggle.executor.prompt;

/** The rewriting of {@link InlineTools} as Jinja, for a format whose calls are JSON. */
final class ToolPreamble {
    private static final String MESSAGES = """
            {%%- set waggle = namespace(messages=[], results=[], text='') %%}
            {%%- for waggle_message in messages %%}
                {%%- if waggle_message.role in ['tool', 'ipython'] %%}
                    {%%- set waggle.results = waggle.results + [%s + waggle_text(waggle_message) + %s] %%}
                    {%%- if loop.last or messages[loop.index].role not in ['tool', 'ipython'] %%}
                        {%%- set waggle.messages = waggle.messages + [{'role': 'user', 'content': waggle.results | join('\\n')}] %%}
                        {%%- set waggle.results = [] %%}
                    {%%- endif %%}
                {%%- elif waggle_message.tool_calls is defined and waggle_message.tool_calls %%}
                    {%%- set waggle.text = waggle_text(waggle_message) %%}
                    {%%- set waggle.text = waggle.text + ('\\n' if waggle.text else '') + %s %%}
                    {%%- for waggle_call in waggle_message.tool_calls %%}
                        {%%- set waggle_function = waggle_call.function if waggle_call.function is defined else waggle_call %%}
                        {%%- set waggle_arguments = waggle_function.arguments if waggle_function.arguments is defined and waggle_function.arguments else { } %%}
                        {%%- set waggle.text = waggle.text + '{"name": ' + (waggle_function.name | tojson) + %s %%}
                        {%%- set waggle.text = waggle.text + (waggle_arguments if waggle_arguments is string else waggle_arguments | tojson) %%}
                        {%%- set waggle.text = waggle.text + '}' + (%s if loop.last else %s) %%}
                    {%%- endfor %%}
                    {%%- if waggle_message.reasoning_content is defined and waggle_message.reasoning_content %%}
                        {%%- set waggle.messages = waggle.messages + [{'role': waggle_message.role, 'content': waggle.text, 'reasoning_content': waggle_message.reasoning_content}] %%}
                    {%%- else %%}
                        {%%- set waggle.messages = waggle.messages + [{'role': waggle_message.role, 'content': waggle.text}] %%}
                    {%%- endif %%}
                {%%- else %%}
                    {%%- set waggle.messages = waggle.messages + [waggle_message] %%}
                {%%- endif %%}
            {%%- endfor %%}
            {%%- set messages = waggle.messages %%}
            """;

    private static final String DEFINITIONS = """
            {%%- if tools is defined and tools %%}
                {%%- set waggle.text = %s %%}
                {%%- for waggle_tool in tools %%}
                    {%%- set waggle.text = waggle.text + (waggle_tool | tojson) + '\\n' %%}
                {%%- endfor %%}
                {%%- set waggle.text = waggle.text + %s %%}
            %s\
                {%%- set tools = none %%}
            {%%- endif %%}
            """;

    private static final String IN_SYSTEM_MESSAGE = """
                {%- if messages[0].role == 'system' %}
                    {%- set waggle_system = waggle_text(messages[0]) %}
                    {%- set messages = [{'role': 'system', 'content': waggle_system + ('\\n\\n' if waggle_system else '') + waggle.text}] + messages[1:] %}
                {%- else %}
                    {%- set messages = [{'role': 'system', 'content': waggle.text}] + messages %}
                {%- endif %}
            """;

    private static final String IN_FIRST_MESSAGE = """
                {%- set messages = [{'role': messages[0].role, 'content': waggle.text + '\\n\\n' + waggle_text(messages[0])}] + messages[1:] %}
            """;

    private ToolPreamble() {}

    /** Returns statements that need the macro {@code waggle_text}. */
    static String of(InlineTools format, DialectProbe template) {
        String[] result = format.result().split("%s", -1);
        return MESSAGES.formatted(
                        JinjaLiteral.of(result[0]),
                        JinjaLiteral.of(result[1]),
                        JinjaLiteral.of(format.before()),
                        JinjaLiteral.of(", \"%s\": ".formatted(format.arguments())),
                        JinjaLiteral.of(format.after()),
                        JinjaLiteral.of(format.between()))
                + DEFINITIONS.formatted(
                        JinjaLiteral.of(InlineTools.BEFORE_DEFINITIONS),
                        JinjaLiteral.of(format.afterDefinitions()),
                        template.hasSystemRole() ? IN_SYSTEM_MESSAGE : IN_FIRST_MESSAGE);
    }
}
