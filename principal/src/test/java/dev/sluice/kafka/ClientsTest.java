package dev.sluice.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientsTest {
    @ParameterizedTest
    @CsvSource({
        "{id}, spiffe://cluster.local/ns/payments/sa/checkout, payments/checkout",
        "{id}, spiffe://cluster.local/ns/payments/sa/check.out, payments/check.out",
        "{id}, spiffe://cluster.local/other/payments, /spiffe%3A%2F%2Fcluster.local%2Fother%2Fpayments",
        "{id}, payments/checkout, /payments%2Fcheckout",
        "{id}, 'CN=checkout,OU=payments', /CN%3Dcheckout%2COU%3Dpayments",
        "{namespace}/{service-account}, payments/checkout, payments/checkout",
        "{service-account}@{namespace}.svc@{trust-domain}, checkout@payments.svc@cluster.local, payments/checkout",
        "{namespace}:{namespace}/{service-account}, payments:payments/checkout, payments/checkout",
        "{namespace}:{namespace}/{service-account}, payments:orders/checkout, /payments%3Aorders%2Fcheckout",
    })
    void distinguishesServiceAccountsFromOtherPrincipals(String template, String name, String account) {
        Clients clients = Clients.read(Map.of(IdentityConfig.PRINCIPAL_NAME, template));
        assertEquals(account, clients.of(new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name)).account());
    }

    @Test
    void isWrittenAsKafkaWritesItsTags() {
        Client client = Clients.read(Map.of()).of(new KafkaPrincipal(KafkaPrincipal.USER_TYPE, Bytes.ID));
        assertEquals("client-namespace=payments,client-account=checkout,user=spiffe%3A%2F%2Fcluster.local%2Fns%2Fpayments%2Fsa%2Fcheckout",
            client.toString());
        assertEquals("payments:checkout:spiffe%3A%2F%2Fcluster.local%2Fns%2Fpayments%2Fsa%2Fcheckout:a:b",
            String.join(":", client.tags("a:b").values()));
    }
}
