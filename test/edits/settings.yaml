roles: {namespaces: [kafka]}
