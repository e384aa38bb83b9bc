using System.Buffers;
using System.Diagnostics.Metrics;
using System.IO.Pipelines;
using System.Text;
using Tsdb.Import;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;

namespace Tsdb.Ingest.Tests.Testing;

/// <summary>An importer over a <see cref="FakeAppender"/>.</summary>
internal sealed class ImportFixture : IDisposable
{
    private readonly Meter _meter = new("test");

    public ImportFixture(LineProtocolOptions? options = null, bool keepsSamples = true)
    {
        Appender = new FakeAppender(keepsSamples: keepsSamples);
        Writer = new ImportWriter(Appender, Metadata, options ?? new LineProtocolOptions(), new IngestMetrics(_meter))
        {
            Exemplars = new ExemplarList(Exemplars),
        };
    }

    /// <summary>The exemplars kept, as text: the series, their own labels, value and time.</summary>
    public List<string> Exemplars { get; } = [];

    public FakeAppender Appender { get; }

    public FakeMetadataStore Metadata { get; } = new();

    public ImportWriter Writer { get; }

    /// <summary>A request with the parameters of a query string, received in January 2027.</summary>
    public static ImportRequest Request(ImportFormat format, string query = "")
    {
        Dictionary<string, string> parameters = query.Split('&', StringSplitOptions.RemoveEmptyEntries).Select(pair => pair.Split('=', 2))
            .ToDictionary(pair => pair[0], pair => pair[1]);
        return ImportParameters.Read(format, parameters.GetValueOrDefault) with { TimestampMs = 1_800_000_000_000 };
    }

    public WriteReport Write(string text, ImportRequest request) => Write(Encoding.UTF8.GetBytes(text), request);

    // The fakes never wait, so every write completes synchronously.
    public WriteReport Write(byte[] text, ImportRequest request) =>
        Writer.WriteAsync(PipeReader.Create(new ReadOnlySequence<byte>(text)), request, CancellationToken.None).AsTask().GetAwaiter().GetResult();

    /// <summary>Writes a text that arrives in pieces of some length.</summary>
    public WriteReport WriteInPieces(string text, ImportRequest request, int pieceBytes) => WriteInPieces(Encoding.UTF8.GetBytes(text), request, pieceBytes);

    public WriteReport WriteInPieces(byte[] text, ImportRequest request, int pieceBytes)
    {
        using var stream = new MemoryStream(text);
        PipeReader body = PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: pieceBytes, minimumReadSize: 1));
        return Writer.WriteAsync(body, request, CancellationToken.None).AsTask().GetAwaiter().GetResult();
    }

    public void Dispose() => _meter.Dispose();
}
