using System.IO.Pipelines;
using Tsdb.Ingest;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Import.Lines;

/// <summary>Writes line protocol to the database that the request names, which it creates if necessary.</summary>
internal delegate ValueTask<WriteReport> PointWriter(PipeReader lines, LineProtocolRequest request, CancellationToken cancellationToken);

/// <summary>Passes the typed points of an import to the line protocol writer.</summary>
internal static class PointBuffer
{
    public static DivertedLines For(PointWriter writer, ImportRequest request, RuleChoice rules, int maxErrors)
    {
        var equal = new EqualRows(request.ReserveMemory);
        return new DivertedLines(
            (lines, database, stop) => writer(lines, RequestFor(request, rules, database) with { EqualRows = equal }, stop), maxErrors, request.ReserveMemory);
    }

    /// <summary>Returns the request for the points of an import, in its own database unless another is given.</summary>
    public static LineProtocolRequest RequestFor(ImportRequest request, RuleChoice rules, ResolvedDatabase? database = null) => new()
    {
        ReceivedNs = long.CreateSaturating((Int128)request.TimestampMs * Timestamps.NsPerMillisecond),
        Database = database ?? request.Databases?.Resolve(request.Database, DatabaseRoute.Tables) ?? ResolvedDatabase.OfLabel(request.Database),
        RetentionPolicy = request.RetentionPolicy,
        Durability = request.Durability,
        Rules = rules,
        ReserveMemory = request.ReserveMemory,
    };
}
