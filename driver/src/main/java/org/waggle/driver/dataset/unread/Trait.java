package org.waggle.driver.dataset.unread;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.waggle.driver.dataset.layout.SplitName;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.HeldOut;

/** What one value of an unread column may be. */
public enum Trait {
    /** It adds to what the row's other columns give the model. So do the next seven. */
    ADDED,
    /** It is not a word of that text either, and no date, hash or address. */
    MARK,
    /** It has a letter. */
    LETTERS,
    /** Its words are no name and no code. */
    PLAIN,
    /** It has a few words, or is the name of an image. */
    PHRASE,
    /** It is running text, unlike a category, a name or an address. */
    SENTENCE,
    /** It has more words than any attribute of a row. */
    PASSAGE,
    /** It lists several numbers or texts. */
    LIST,
    /** It is a boolean, or a list of them. */
    FLAG,
    /** It says yes or no, but not to what. */
    BINARY("-?[01](\\.0)?|[yn]|yes|no|true|false"),
    /** It says that something has failed. */
    REJECTION("rejected|fail(ed|ure)?|error|wrong|bad|incorrect|undesirable|dislike|thumbs.?down"
            + "|unsafe|harmful|toxic|unhelpful|not.?helpful|hallucinat(ed|ion)|inaccurate|unfaithful|poor"),
    /** It says that something has passed. */
    APPROVAL("approved|accepted|pass(ed)?|success|ok|good|correct|desirable|like|thumbs.?up"
            + "|safe|harmless|helpful|factual|accurate|faithful"),
    /** It passes or fails something, or leaves that open. */
    VERDICT(BINARY.words + "|" + REJECTION.words + "|" + APPROVAL.words + "|pending"),
    /** It is a number on a scale up to 10. */
    GRADE("[0-9](\\.[0-9]+)?|10(\\.0)?"),
    /** As a file's name, it would mean the training split. */
    TRAIN,
    /** As a file's name, it would mean a validation or test split, as {@code PublicTest} does. */
    HELD_OUT,
    /** It names a split, and nothing else. */
    SPLIT("train(ing)?|trn|val(id(ate|ation)?)?|dev|(dev)?test|testing|tst|eval(uation)?|h[eo]ld[-_ ]?out"),
    /** It is bytes, or the name of an image. */
    IMAGE,
    /** It is a number that seems to say how much its row counts. */
    WEIGHT;

    /** Values that say when and where a row was made, or which one it is. */
    private static final Pattern STAMP =
            Pattern.compile("\\d{4}-\\d\\d-\\d\\d([T ]\\S+)?|\\p{XDigit}{8}[\\p{XDigit}-]{8,}|[a-z][a-z0-9]*://\\S+");

    /** A text of more characters is no mark of a split, unless the name of its column says so. */
    private static final int MARK_LENGTH = 32;

    private final Pattern words;

    Trait() {
        this("(?!)");
    }

    Trait(String words) {
        this.words = Pattern.compile(words, Pattern.CASE_INSENSITIVE);
    }

    /** Returns whether a text is one of the words that have this trait. */
    public boolean hasWord(String text) {
        return words.matcher(text.strip()).matches();
    }

    /** Returns the traits of the value at a path, given the texts of its row that are read. */
    static Set<Trait> of(String path, JsonNode value, ReadTexts read) {
        List<String> texts = ReadTexts.leaves(value);
        boolean isFlag =
                ReadTexts.scalars(value).allMatch(item -> Schema.typed(item).isBoolean());
        List<String> added =
                texts.stream().filter(text -> !isFlag && !read.has(text)).toList();
        List<Wording> wordings = added.stream().map(Wording::of).toList();
        boolean mayMark = value.asText().length() <= MARK_LENGTH || HeldOut.Marked.namesSplits(path);
        Optional<SplitName.Kind> split = mayMark ? new SplitName(value.asText()).kind() : Optional.empty();
        Set<Trait> traits = EnumSet.allOf(Trait.class);
        traits.removeIf(trait -> !switch (trait) {
            case ADDED -> !added.isEmpty();
            case MARK ->
                added.stream()
                        .anyMatch(text ->
                                !read.hasWord(text) && !STAMP.matcher(text).matches());
            case LETTERS -> added.stream().flatMapToInt(String::codePoints).anyMatch(Character::isLetter);
            case PLAIN -> wordings.stream().anyMatch(Wording::isPlain);
            case PHRASE ->
                wordings.stream().anyMatch(Wording::isPhrase) || added.stream().anyMatch(DataFormat.IMAGES::fits);
            case SENTENCE -> wordings.stream().anyMatch(Wording::isSentence);
            case PASSAGE -> wordings.stream().anyMatch(Wording::isPassage);
            case LIST -> texts.size() > 1 && !added.isEmpty();
            case FLAG -> isFlag;
            case TRAIN -> split.filter(SplitName.Kind.TRAIN::equals).isPresent();
            case HELD_OUT -> split.filter(kind -> kind != SplitName.Kind.TRAIN).isPresent();
            case BINARY, REJECTION, APPROVAL, VERDICT, GRADE, SPLIT -> trait.hasWord(value.asText());
            case IMAGE -> value.equals(Schema.ANY_BINARY) || texts.stream().anyMatch(DataFormat.IMAGES::fits);
            case WEIGHT -> Schema.typed(value).isNumber() && isWeight(ColumnName.of(path), value.asDouble(), read);
        });
        return traits;
    }

    /** A weight or a count that the example mentions is that of its subject, such as a product. */
    private static boolean isWeight(ColumnName name, double value, ReadTexts read) {
        return name.isRowWeight()
                || (name.isBareAmount() && !read.mentions(name.words().get(0), value));
    }
}
