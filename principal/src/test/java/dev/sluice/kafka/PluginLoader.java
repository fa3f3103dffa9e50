package dev.sluice.kafka;

import java.net.URL;
import java.net.URLClassLoader;
import java.util.Set;

/** Loads a fresh copy of the plugin that cannot see some Kafka classes, as if a release had moved them. */
final class PluginLoader extends URLClassLoader {
    private final Set<String> missing;

    PluginLoader(Set<String> missing) {
        super(new URL[] {KafkaApiTest.PLUGIN_CLASSES}, CountingAuthorizer.class.getClassLoader());
        this.missing = missing;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (missing.contains(name.split("[$]")[0])) {
            throw new ClassNotFoundException(name);
        }
        if (!name.startsWith("dev.sluice.")) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        return loaded == null ? findClass(name) : loaded;
    }
}
