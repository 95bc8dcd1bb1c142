package org.waggle.driver.report.audit;

/**
 * An inconsistency found by an audit.
 *
 * @param where file or folder within the run's folder
 * @param what one sentence without a full stop
 */
public record AuditFinding(String where, String what) {}
