package org.waggle.common.swarm;

import java.util.List;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.Resource;

/** Selects the peers whose groups are read from a shared folder. Their data is still validated. */
public sealed interface TrustRecipe extends Component {
    /** The pattern of a public key: 64 hexadecimal digits, as {@code waggle swarm-key} prints it. */
    String KEY = "[0-9a-f]{64}";

    @Doc("Accepts any peer with a valid signature, including unknown peers.")
    record Any() implements TrustRecipe {}

    @Doc("Accepts peers with the given public keys.")
    record Keys(
            @Doc("Public keys of 64 hexadecimal digits, as printed by waggle swarm-key.")
            List<String> keys) implements TrustRecipe {
        public Keys {
            Check.that(!keys.isEmpty(), "keys", "[]", "must name at least one key");
            keys.forEach(key -> Check.that(key.matches(KEY), "keys", key, "must be 64 hexadecimal digits each"));
            keys = List.copyOf(keys);
        }
    }

    @Doc("Accepts peers whose public keys are listed in a file.")
    record Listed(
            @Resource(Resource.Kind.DRIVER)
            @Doc("Path or Hadoop URI of a file with one public key per line; a space or # starts a comment. Read at"
                    + " start and on resume.")
            String path)
            implements TrustRecipe {
        public Listed {
            Check.that(!path.isBlank(), "path", "''", "must be a file of keys");
        }
    }
}
