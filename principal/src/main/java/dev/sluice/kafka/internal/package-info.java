/** Code that the plugin classes share. Nothing in this package or below it is an API. */
package dev.sluice.kafka.internal;
