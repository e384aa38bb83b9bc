using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using System.Text;
using Tsdb.Ingest;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Import.Exposition;

/// <summary>
/// Converts protobuf metrics, as pushed by Go clients, to the equivalent Prometheus text format. The body is fully buffered, so this suits only the metrics of
/// one program.
/// </summary>
/// <param name="reserveMemory">Called as the text grows.</param>
internal sealed class FamilyMessages(Action<long>? reserveMemory) : MetricFamilyReader
{
    private const int MaxBytes = 32 << 20;
    private const int MaxCharacters = 64 << 20; // of the text, which repeats a name and its labels for each sample

    private readonly StringBuilder _text = new();

    /// <summary>Reads a body and returns it as text.</summary>
    /// <exception cref="MalformedMessageException">The body is malformed, or its text exceeds the limit.</exception>
    /// <exception cref="RequestTooLargeException">The body exceeds the size limit.</exception>
    public static async Task<PipeReader> ToTextAsync(PipeReader body, ImportRequest request, CancellationToken cancellationToken)
    {
        long limit = Math.Min(MaxBytes, request.MaxBodyBytes);
        var messages = new ArrayBufferWriter<byte>(4 << 10);
        ReadResult read;
        do
        {
            read = await body.ReadAsync(cancellationToken).ConfigureAwait(false);
            bool isTooLarge = messages.WrittenCount + read.Buffer.Length > limit;
            try
            {
                foreach (ReadOnlyMemory<byte> segment in isTooLarge ? default : read.Buffer)
                {
                    request.ReserveMemory?.Invoke(segment.Length);
                    messages.Write(segment.Span);
                }
            }
            finally
            {
                body.AdvanceTo(read.Buffer.End);
            }

            if (isTooLarge)
            {
                throw new RequestTooLargeException(limit, request.MaxBodySetting);
            }
        }
        while (!read.IsCompleted);

        var text = new FamilyMessages(request.ReserveMemory);
        text.Read(messages.WrittenSpan);
        return PipeReader.Create(new ReadOnlySequence<byte>(Encoding.UTF8.GetBytes(text._text.ToString())));
    }

    protected override Exception Reject(string reason) => new MalformedMessageException($"Cannot read the metrics: {reason}.");

    protected override void BeginFamily(ReadOnlySpan<byte> help, ReadOnlySpan<byte> unit, ulong? undefinedType)
    {
        string name = Escape(Family).Replace("\"", "\\\"", StringComparison.Ordinal);
        Append($"# HELP \"{name}\" {Escape(help)}\n# TYPE \"{name}\" {Type.ToString().ToLowerInvariant()}\n");
    }

    // Field 3 is a classic bucket; 9 and 12 are the spans of a native histogram.
    protected override bool VisitHistogram(ReadOnlySpan<byte> message) => Has(message, 3) || !(Has(message, 9) || Has(message, 12))
        ? true
        : throw new MalformedMessageException(
            $"{Escape(Family)} is a native histogram, which cannot be imported in this format. Add classic buckets, or use remote write or OTLP.");

    protected override void VisitSample(ReadOnlySpan<byte> series, double value, ReadOnlySpan<byte> message = default, int exemplarField = 0) =>
        Append(string.Create(CultureInfo.InvariantCulture, $"{Encoding.UTF8.GetString(series)} {value:R} {TimestampMs}\n"));

    private static bool Has(ReadOnlySpan<byte> message, int field) => ProtobufFields.Find(message, field).Number != 0;

    private static string Escape(ReadOnlySpan<byte> text) =>
        Encoding.UTF8.GetString(text).Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal);

    // A few message bytes can expand to a long text.
    private void Append(string lines)
    {
        if (_text.Length + lines.Length > MaxCharacters)
        {
            throw new MalformedMessageException($"The metrics exceed {MaxCharacters} characters when converted to text. Push fewer metrics per request.");
        }

        reserveMemory?.Invoke((long)lines.Length * sizeof(char));
        _text.Append(lines);
    }
}
