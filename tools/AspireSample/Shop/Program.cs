using OpenTelemetry;

// An ordinary Aspire service: it has no code for TsdbServer, and exports as Aspire's service defaults do.
WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddOpenTelemetry()
    .WithMetrics(metrics => metrics.AddMeter("Microsoft.AspNetCore.Hosting", "System.Runtime"))
    .WithTracing(tracing => tracing.AddSource("Microsoft.AspNetCore"))
    .WithLogging()
    .UseOtlpExporter();

WebApplication app = builder.Build();
app.MapGet("/", () => "Reload this page, then query rate(http_server_request_duration_seconds_count[1m]) in the web UI of the resource \"metrics\".");
app.Run();
