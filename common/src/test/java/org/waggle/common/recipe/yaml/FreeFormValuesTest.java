package org.waggle.common.recipe.yaml;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;

class FreeFormValuesTest {
    private static JsonNode read(String yaml) {
        return FreeFormValues.read(new YamlParser("test", line -> "line " + line).parse(yaml), "");
    }

    @Test
    void valuesKeepTheirTypeAndOrderWhenStored() {
        JsonNode json = read("{z: low, 7: -100, a: [1e-5, False, null, 'null', '1', 'True', no, ''], $ref: {}}");
        assertThat(json.toString().replace('"', '\''))
                .isEqualTo("{'z':'low','7':-100,'a':[1.0E-5,false,null,'null','1','True','no',''],'$ref':{}}");
        assertThat(read(YamlText.of(FreeFormValues.write(json))).toString()).isEqualTo(json.toString());
    }
}
