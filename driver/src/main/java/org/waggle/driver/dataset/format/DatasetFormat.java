package org.waggle.driver.dataset.format;

/** A convention for the columns of a dataset. {@link DatasetFormats} lists the known ones. */
interface DatasetFormat {
    /** Returns the name that the dataset summary shows. */
    String name();

    /** Assigns roles to the columns that are specific to this format, if the data have them. */
    default void assign(Roles roles) {}

    /**
     * Returns whether a dataset with the given column roles is in this format. The roles may be inferred or set in the
     * recipe.
     */
    boolean matches(Roles roles);
}
