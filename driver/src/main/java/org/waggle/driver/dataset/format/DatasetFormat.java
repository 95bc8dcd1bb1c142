package org.waggle.driver.dataset.format;

/** A convention for the columns of a dataset. {@link DatasetFormats} lists the known ones. */
interface DatasetFormat {
    /** Returns the name that the dataset summary shows. */
    String name();

    /** Assigns roles to the columns that are specific to this format, if the data have them. */
    default void assign(Roles roles) {}

    /** Whether data with these roles, inferred or set in the recipe, are in this format. */
    boolean matches(Roles roles);
}
