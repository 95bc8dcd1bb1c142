package org.waggle.common.spi;

/** A mix-in for a component that needs something on the driver, such as a client library or credentials. */
public interface SetupCheck extends Component {
    /**
     * Checks the driver before a new run starts.
     *
     * @throws org.waggle.common.failure.RunException if something is missing, which prevents the run
     */
    void checkSetup();
}
