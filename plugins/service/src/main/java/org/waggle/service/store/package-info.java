/** What a server keeps on disk: the ids, records and logs of its runs, and what their clients have sent. */
@NullMarked
package org.waggle.service.store;

import org.jspecify.annotations.NullMarked;
