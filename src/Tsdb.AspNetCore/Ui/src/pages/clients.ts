import { serverUrl } from "../api/client";
import { access, ownDatabase } from "../api/status";

export interface Client {
  name: string;
  description: string;
  /** Keyed by the file or screen that each snippet belongs in. */
  snippets: Record<string, string>;
  /** Selectors for series that indicate this client is writing. */
  selectors?: string[];
  /** The series that marks a job as scraped by another program than this client. Default: `up`, which all scrapers write. */
  otherScraper?: string;
}

/** Of the scrapers, only vmagent writes this for each target. */
const vmagentSeries = "scrape_response_size_bytes";

const lines = (...all: (string | false)[]) => all.filter((line) => line !== false).join("\n");

/** The credentials, tenant and database that a client must send. */
function clientRequirements() {
  const { name = null, tenant = "default" } = access.value ?? {};
  const db = ownDatabase();
  return { token: name !== null, tenant: tenant !== "default" && tenant, db, inDatabase: db ? `?db=${encodeURIComponent(db)}` : "" };
}

const inShell = (word: string) => (word.includes("?") ? `'${word.replaceAll("'", "%27")}'` : word);

export function curlLine(): string {
  const { token, tenant, inDatabase } = clientRequirements();
  const headers = (token ? " -H 'Authorization: Bearer TOKEN'" : "") + (tenant ? ` -H 'X-Scope-OrgID: ${tenant}'` : "");
  return `curl ${inShell(`${serverUrl}/write${inDatabase}`)}${headers} --data-binary 'weather,city=Berlin temperature=21.5'`;
}

/** Returns the configuration snippets for each client, for this server and tenant. */
export function clients(): Record<string, Client> {
  const { token, tenant, db, inDatabase } = clientRequirements();
  const command = (...parts: (string | false)[]) => parts.filter(Boolean).join(" \\\n  ");
  const vmagentFlags = [
    inShell(`-remoteWrite.url=${serverUrl}/api/v1/write${inDatabase}`),
    token && "-remoteWrite.bearerToken=TOKEN",
    tenant && `-remoteWrite.headers=X-Scope-OrgID:${tenant}`,
  ];
  const connection = [`Endpoint=${serverUrl}`, token && "Token=TOKEN", tenant && `Tenant=${tenant}`, db && `Database=${db}`];
  const otlpHeaders = [token && "Authorization=Bearer TOKEN", tenant && `X-Scope-OrgID=${tenant}`].filter(Boolean).join(",");
  return {
    curl: {
      name: "curl",
      description: "A line names a table, its tags and its fields. Each field becomes a metric (here weather_temperature), and tags become labels.",
      snippets: { "Shell (in PowerShell, use curl.exe)": curlLine() },
      selectors: ["weather_temperature"],
    },
    telegraf: {
      name: "Telegraf",
      description: "Telegraf uses its InfluxDB v2 output. The bucket becomes the db label.",
      snippets: {
        "telegraf.conf": lines(
          "[[inputs.cpu]]",
          "",
          "[[outputs.influxdb_v2]]",
          `  urls = ["${serverUrl}"]`,
          `  bucket = ${JSON.stringify(db ?? "telegraf")}`,
          token && '  token = "TOKEN"',
          tenant && `  http_headers = { "X-Scope-OrgID" = "${tenant}" }`,
        ),
      },
      selectors: [`{db=${JSON.stringify(db ?? "telegraf")}}`, "cpu_usage_idle"],
    },
    prometheus: {
      name: "Prometheus",
      description: "Prometheus keeps scraping its targets and sends the samples here by remote write. The up metric shows which targets are reachable.",
      snippets: {
        "prometheus.yml": lines(
          "remote_write:",
          `  - url: ${serverUrl}/api/v1/write${inDatabase}`,
          "    send_native_histograms: true",
          token && "    authorization: { credentials: TOKEN }",
          tenant && `    headers: { X-Scope-OrgID: "${tenant}" }`,
        ),
      },
      selectors: ["up"],
      otherScraper: vmagentSeries,
    },
    vmagent: {
      name: "vmagent",
      description: "vmagent scrapes the targets in a Prometheus configuration file, and lists them at /targets on port 8429.",
      snippets: { Shell: command("vmagent -promscrape.config=prometheus.yml", ...vmagentFlags) },
      selectors: [vmagentSeries],
      otherScraper: "",
    },
    client: {
      name: ".NET client",
      description: "Tsdb.Client buffers samples and records, retries until the server has stored them, and runs queries.",
      snippets: {
        "Shell, in a clone of the TsdbServer repository": lines(
          "dotnet pack src/Tsdb.Client -c Release -o artifacts",
          'dotnet nuget add source "$PWD/artifacts" --name tsdb',
          "dotnet new console -o ../tsdb-demo",
          "cd ../tsdb-demo",
          "dotnet add package Tsdb.Client",
        ),
        "Program.cs": lines(
          "using Tsdb.Client;",
          "",
          `await using var db = new TsdbClient(${JSON.stringify(connection.filter(Boolean).join(";"))});`,
          'db.Write("temperature", 21.5, ("room", "kitchen"));',
          "await db.SyncAsync();",
        ),
      },
      selectors: ['temperature{room="kitchen"}'],
    },
    dotnet: {
      name: "OpenTelemetry in .NET",
      description: "The SDK exports every 60 s and at shutdown. This example exports .NET runtime metrics; add your own meters with AddMeter.",
      snippets: {
        "Shell, in the project directory": "dotnet add package OpenTelemetry.Exporter.OpenTelemetryProtocol",
        "Program.cs": lines(
          "using OpenTelemetry;",
          "using OpenTelemetry.Exporter;",
          "using OpenTelemetry.Metrics;",
          "",
          "using MeterProvider provider = Sdk.CreateMeterProviderBuilder()",
          '    .AddMeter("System.Runtime")',
          "    .AddOtlpExporter(otlp =>",
          "    {",
          `        otlp.Endpoint = new Uri("${serverUrl}/v1/metrics${inDatabase}");`,
          "        otlp.Protocol = OtlpExportProtocol.HttpProtobuf;",
          otlpHeaders !== "" && `        otlp.Headers = "${otlpHeaders}";`,
          "    })",
          "    .Build();",
        ),
      },
      selectors: ['{__name__=~"dotnet.+"}', '{telemetry_sdk_language="dotnet"}'],
    },
    homeassistant: {
      name: "Home Assistant",
      description: `The InfluxDB integration sends every state change.${tenant ? ` It cannot send a tenant header, so use a token scoped to ${tenant}.` : ""}`,
      snippets: {
        "Settings › Devices & services › Add integration › InfluxDB, version 2": lines(
          `URL           ${serverUrl}`,
          "Organization  home",
          `Bucket        ${db ?? "home"}`,
          `Token         ${token || tenant ? "TOKEN" : "none"}`,
        ),
        "configuration.yaml, to name metrics by entity instead of by unit": lines("influxdb:", "  measurement_attr: entity_id"),
      },
      selectors: ['{domain!="",entity_id!=""}'],
    },
    grafana: {
      name: "Grafana",
      description: "To build dashboards, add this server to Grafana as a Prometheus data source.",
      snippets: {
        "Connections › Data sources › Prometheus": lines(
          `URL     ${serverUrl}`,
          token && "Header  Authorization: Bearer TOKEN",
          tenant && `Header  X-Scope-OrgID: ${tenant}`,
        ),
      },
    },
    alerts: {
      name: "Alerts and rules",
      description: "The server evaluates rules and sends notifications itself. To create an alert, graph a series and select the bell above the chart.",
      snippets: {
        "Server options for alerts from charts, sent to ntfy": "--rules-api --webhook-url https://ntfy.sh/TOPIC",
        "Server options for Prometheus rule files": "--prometheus-config prometheus.yml",
      },
    },
  };
}
