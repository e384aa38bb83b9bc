using Tsdb.Ingest;
using Tsdb.Model.Errors;

namespace Tsdb.Embedded;

/// <summary>Line protocol was rejected, and the caller ignored the report. The valid lines were written.</summary>
public sealed class RejectedLinesException : TsdbException
{
    internal RejectedLinesException(WriteReport report)
        : base($"An earlier write of line protocol was incomplete, and its report was not read: {report.Message}") => Report = report;

    /// <summary>The first ignored report.</summary>
    public WriteReport Report { get; }
}
