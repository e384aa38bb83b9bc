using Tsdb.Ingest;
using Tsdb.Model.Errors;

namespace Tsdb.Embedded;

/// <summary>Lines were rejected. The valid lines of the call were written.</summary>
public sealed class RejectedLinesException : TsdbException
{
    internal RejectedLinesException(WriteReport report)
        : base(
            $"Lines were rejected, and the others were written: {report.Message}. " +
            $"To get the report instead of this exception, set {nameof(TimeSeriesDatabaseOptions.ThrowOnRejectedLines)} to false.") => Report = report;

    /// <summary>The report of the write.</summary>
    public WriteReport Report { get; }
}
