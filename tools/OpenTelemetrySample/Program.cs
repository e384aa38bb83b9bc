using System.Diagnostics.Metrics;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;

// Exports metrics over OTLP to a local server, every 60 s and at exit. Both sides use their default settings.
using var meter = new Meter("Shop");
using MeterProvider provider = Sdk.CreateMeterProviderBuilder()
    .ConfigureResource(resource => resource.AddService("shop"))
    .AddMeter(meter.Name)
    .AddOtlpExporter()
    .Build();

Counter<long> orders = meter.CreateCounter<long>("shop.orders");
Histogram<double> wait = meter.CreateHistogram<double>("shop.wait", "s");
orders.Add(3, new KeyValuePair<string, object?>("drink", "tea"));
wait.Record(0.7);
provider.Shutdown(); // disposal alone gives up on the last export after 5 s
