import { serverAddress } from "../api/client";
import { access } from "../api/status";

export interface Client {
  name: string;
  about: string;
  /** By where each one goes. */
  snippets: Record<string, string>;
  /** Selects series that show that this client writes. */
  signs?: string[];
}

const lines = (...all: (string | false)[]) => all.filter((line) => line !== false).join("\n");

/** The credentials and tenant that a client must send. */
function needs() {
  const { name = null, tenant = "default" } = access.value ?? {};
  return { token: name !== null, tenant: tenant !== "default" && tenant };
}

export function curlLine(): string {
  const { token, tenant } = needs();
  const headers = (token ? " -H 'Authorization: Bearer TOKEN'" : "") + (tenant ? ` -H 'X-Scope-OrgID: ${tenant}'` : "");
  return `curl ${serverAddress}/write${headers} --data-binary 'weather,city=Berlin temperature=21.5'`;
}

/** The lines to paste into each client, for this server and this tenant. */
export function clients(): Record<string, Client> {
  const { token, tenant } = needs();
  const command = (...parts: (string | false)[]) => parts.filter(Boolean).join(" \\\n  ");
  const flags = (prefix: string, path = "") => [
    `-${prefix}.url=${serverAddress}${path}`,
    token && `-${prefix}.bearerToken=TOKEN`,
    tenant && `-${prefix}.headers=X-Scope-OrgID:${tenant}`,
  ];
  const otlpHeaders = [token && "Authorization=Bearer TOKEN", tenant && `X-Scope-OrgID=${tenant}`].filter(Boolean).join(",");
  return {
    curl: {
      name: "curl",
      about: "A line is a measurement, tags and fields. Each field becomes a metric, here weather_temperature, and the tags become its labels.",
      snippets: { "In a terminal (PowerShell: curl.exe)": curlLine() },
      signs: ["weather_temperature"],
    },
    telegraf: {
      name: "Telegraf",
      about: "Telegraf writes as it does to InfluxDB 2. The bucket becomes the label db.",
      snippets: {
        "telegraf.conf": lines(
          "[[inputs.cpu]]",
          "",
          "[[outputs.influxdb_v2]]",
          `  urls = ["${serverAddress}"]`,
          '  bucket = "telegraf"',
          token && '  token = "TOKEN"',
          tenant && `  http_headers = { "X-Scope-OrgID" = "${tenant}" }`,
        ),
      },
      signs: ['{db="telegraf"}', "cpu_usage_idle"],
    },
    prometheus: {
      name: "Prometheus",
      about: "Prometheus goes on scraping its targets, and sends each sample here. The metric up tells which targets answer.",
      snippets: {
        "prometheus.yml": lines(
          "remote_write:",
          `  - url: ${serverAddress}/api/v1/write`,
          "    send_native_histograms: true",
          token && "    authorization: { credentials: TOKEN }",
          tenant && `    headers: { X-Scope-OrgID: "${tenant}" }`,
        ),
      },
      signs: ["up"],
    },
    vmagent: {
      name: "vmagent",
      about: "vmagent scrapes the targets of a Prometheus configuration, and lists them at /targets on its port 8429.",
      snippets: { "In a terminal": command("vmagent -promscrape.config=prometheus.yml", ...flags("remoteWrite", "/api/v1/write")) },
      signs: ["scrape_series_added"],
    },
    dotnet: {
      name: "OpenTelemetry in .NET",
      about: "The SDK sends once a minute, and when the program ends. These lines send the runtime's metrics; name your own meters beside it.",
      snippets: {
        "In the project's folder": "dotnet add package OpenTelemetry.Exporter.OpenTelemetryProtocol",
        "Program.cs": lines(
          "using OpenTelemetry;",
          "using OpenTelemetry.Exporter;",
          "using OpenTelemetry.Metrics;",
          "",
          "using MeterProvider provider = Sdk.CreateMeterProviderBuilder()",
          '    .AddMeter("System.Runtime")',
          "    .AddOtlpExporter(otlp =>",
          "    {",
          `        otlp.Endpoint = new Uri("${serverAddress}/v1/metrics");`,
          "        otlp.Protocol = OtlpExportProtocol.HttpProtobuf;",
          otlpHeaders !== "" && `        otlp.Headers = "${otlpHeaders}";`,
          "    })",
          "    .Build();",
        ),
      },
      signs: ['{__name__=~"dotnet.+"}', '{telemetry_sdk_language="dotnet"}'],
    },
    homeassistant: {
      name: "Home Assistant",
      about: `Its InfluxDB integration sends each change of a state.${tenant ? ` It cannot name a tenant: give it a token that is bound to ${tenant}.` : ""}`,
      snippets: {
        "Settings › Devices & services › Add integration › InfluxDB, version 2": lines(
          `URL           ${serverAddress}`,
          "Organization  home",
          "Bucket        home",
          `Token         ${token || tenant ? "TOKEN" : "none"}`,
        ),
        "configuration.yaml, to name metrics after entities in place of units": lines("influxdb:", "  measurement_attr: entity_id"),
      },
      signs: ['{domain!="",entity_id!=""}'],
    },
    grafana: {
      name: "Grafana",
      about: "For dashboards: Grafana reads from this server as from a Prometheus.",
      snippets: {
        "Connections › Data sources › Prometheus": lines(
          `URL     ${serverAddress}`,
          token && "Header  Authorization: Bearer TOKEN",
          tenant && `Header  X-Scope-OrgID: ${tenant}`,
        ),
      },
    },
    vmalert: {
      name: "Alerts and rules",
      about: "vmalert evaluates Prometheus' rule files here, writes the results back, tells an Alertmanager, and shows rules and alerts on its port 8880.",
      snippets: {
        "In a terminal": command(
          "vmalert -rule=rules.yml -notifier.url=http://localhost:9093",
          ...flags("datasource"),
          ...flags("remoteWrite"),
          ...flags("remoteRead"),
        ),
      },
      signs: ["ALERTS"],
    },
  };
}
