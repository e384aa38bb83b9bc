using System.Diagnostics.Metrics;
using System.Text;
using Tsdb.Ingest.Otlp;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Writing;
using Tsdb.Testing.Reading;

namespace Tsdb.Ingest.Tests.Testing;

/// <summary>An OTLP writer over a <see cref="FakeAppender"/>. Tests write requests as JSON for readability.</summary>
internal sealed class OtlpFixture : IDisposable
{
    private readonly Meter _meter = new("test");

    public OtlpFixture(OtlpOptions? options = null, RemoteWriteOptions? limits = null, bool keepsSamples = true)
    {
        Appender = new FakeAppender(keepsSamples: keepsSamples);
        Writer = new OtlpWriter(
            Appender, new InMemorySeriesSource(), Metadata, options ?? new OtlpOptions(), limits ?? new RemoteWriteOptions(), new IngestMetrics(_meter))
        {
            Exemplars = new ExemplarList(Exemplars),
        };
    }

    public FakeAppender Appender { get; }

    /// <summary>The exemplars kept, as <see cref="ExemplarList"/> writes them.</summary>
    public List<string> Exemplars { get; } = [];

    public FakeMetadataStore Metadata { get; } = new();

    public OtlpWriter Writer { get; }

    /// <summary>A request of the service "shop" with some metrics.</summary>
    public static byte[] Request(string metrics, string attributes = "") => OtlpJson.ToProtobuf(Encoding.UTF8.GetBytes(
        $$$"""
        {"resourceMetrics":[{"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"shop"}}{{{attributes}}}]},
        "scopeMetrics":[{"scope":{"name":"till"},"metrics":[{{{metrics}}}]}]}]}
        """));

    /// <summary>Writes a request of the service "shop" with some metrics.</summary>
    public OtlpReport Write(string metrics, string attributes = "") => Write(Request(metrics, attributes));

    // Nothing in the fakes waits, so every write completes at once.
    public OtlpReport Write(byte[] message) => Writer.WriteAsync(message, Durability.Always, CancellationToken.None).AsTask().GetAwaiter().GetResult();

    public void Dispose() => _meter.Dispose();
}
