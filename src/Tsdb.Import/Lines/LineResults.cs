using System.Text;
using Tsdb.Ingest;
using Tsdb.Ingest.Writing;

namespace Tsdb.Import.Lines;

/// <summary>Counts the lines of a request by outcome, and describes the first rejected ones. Not thread-safe; reused from request to request.</summary>
/// <param name="sink">Holds the counts.</param>
/// <param name="maxErrors">How many rejected lines are described.</param>
internal sealed class LineResults(SampleSink sink, int maxErrors) : ILineResults
{
    private const int MaxTextBytes = 120;

    private List<WriteError> _errors = [];
    private bool _hasLineFeed;

    /// <summary>The number of the line being read, from 1.</summary>
    public long Line { get; set; }

    /// <summary>The first rejected lines, in order.</summary>
    public IReadOnlyList<WriteError> Errors => _errors;

    /// <summary>The start of a text, for a message.</summary>
    public static string Excerpt(ReadOnlySpan<byte> text) => text.Length <= MaxTextBytes
        ? Encoding.UTF8.GetString(text)
        : Encoding.UTF8.GetString(text[..MaxTextBytes]).TrimEnd('\uFFFD') + "…";

    /// <summary>Starts a request.</summary>
    public void Begin(TextSample sample)
    {
        _errors = [];
        _hasLineFeed = sample.HasLineFeed;
        Line = 0;
    }

    /// <inheritdoc/>
    public void Add(ImportStatus status, long number, ReadOnlySpan<byte> line, string reason)
    {
        if (status == ImportStatus.Accepted)
        {
            sink.Tally.LinesAccepted++;
        }
        else if (status == ImportStatus.Rejected)
        {
            Reject(number, line, reason);
        }
    }

    /// <summary>Records a rejected line.</summary>
    public void Reject(long number, ReadOnlySpan<byte> line, string reason)
    {
        sink.Tally.LinesRejected++;
        if (_errors.Count < maxErrors)
        {
            bool mayBeJoined = !_hasLineFeed && number == 1 && sink.Tally.SamplesRejected == 0
                && !reason.Contains("curl -d", StringComparison.Ordinal);
            _errors.Add(new WriteError(number, Excerpt(line), mayBeJoined ? $"{reason}; if you sent multiple lines: {TextSample.MissingLineFeeds}" : reason));
        }
    }
}
