/** The page of a server's runs in Spark's UI, and who may read that UI. */
@NullMarked
package org.waggle.service.page;

import org.jspecify.annotations.NullMarked;
