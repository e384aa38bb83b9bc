using Tsdb.Ingest;
using Tsdb.Model.Errors;

namespace Tsdb.Embedded;

/// <summary>Lines were rejected, and <see cref="TimeSeriesDatabaseOptions.ThrowOnRejectedLines"/> is set. The valid lines were written.</summary>
public sealed class RejectedLinesException : TsdbException
{
    internal RejectedLinesException(WriteReport report)
        : base($"Line protocol was rejected: {report.Message}") => Report = report;

    /// <summary>The report of the write.</summary>
    public WriteReport Report { get; }
}
