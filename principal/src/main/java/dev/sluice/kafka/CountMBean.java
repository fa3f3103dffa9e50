package dev.sluice.kafka;

/** The JMX interface of a counter. JMX requires it to be public. */
public interface CountMBean {
    /** Returns the count since the JVM started. */
    long getCount();
}
