using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Transport;
using Tsdb.InfluxQL;

namespace Tsdb.AspNetCore.Endpoints.Influx.Encoders;

/// <summary>Streams InfluxQL results as one document, or in chunks: a document for each series, or for each part of a long one. Used by one request.</summary>
internal sealed class ResultResponse
{
    private const int CellsPerBatch = 4096; // between checks whether to flush

    private readonly ResultFormat _format;
    private readonly JsonOutput _output;
    private readonly ResultEncoder _encoder;
    private readonly CancellationToken _stop;
    private readonly HashSet<string> _reported = []; // the warnings and hints that a CSV response has reported

    private ResultResponse(HttpContext context, CancellationToken stop)
    {
        (_format, _stop) = (ResultFormat.Of(context), stop);
        context.Response.ContentType = _format.ContentType;
        _output = new JsonOutput(context.Response, suitsJsonGzip: _format.ContentType == ResultFormat.Json);
        _encoder = _format.CreateEncoder(_output);
    }

    /// <summary>Sends the results in the format that the request asks for.</summary>
    public static async Task WriteAsync(HttpContext context, IReadOnlyList<InfluxStatementResult> statements, CancellationToken stop)
    {
        var response = new ResultResponse(context, stop);
        foreach (InfluxStatementResult statement in statements)
        {
            response.ReportInCsv(statement);
        }

        await (response._format.ChunkRows is null
            ? response.WriteWholeAsync(statements)
            : response.WriteChunksAsync(statements.Select((statement, id) => new ResultPart(id, statement, IsLast: true)).ToAsyncEnumerable()));
        await response._output.EndAsync(stop);
    }

    /// <summary>Sends the results of a request that asks for chunks, as they arrive.</summary>
    public static async Task WriteChunksAsync(HttpContext context, IAsyncEnumerable<ResultPart> parts, CancellationToken stop)
    {
        var response = new ResultResponse(context, stop);
        await response.WriteChunksAsync(parts);
        await response._output.EndAsync(stop);
    }

    // CSV has no messages. A hint that is too late for a header is omitted, because a table of its own would change the result.
    private void ReportInCsv(InfluxStatementResult statement)
    {
        if (_format.ContentType != ResultFormat.Csv)
        {
            return;
        }

        HttpResponse response = _output.Context.Response;
        foreach (string warning in statement.Warnings.Where(_reported.Add))
        {
            if (response.HasStarted)
            {
                _encoder.WriteLateWarning(warning);
            }
            else
            {
                WarningHeader.Add(response, warning);
            }
        }

        foreach (string hint in statement.Hints.Where(hint => !response.HasStarted && _reported.Add(hint)))
        {
            WarningHeader.AddHint(response, hint);
        }
    }

    private async Task WriteWholeAsync(IReadOnlyList<InfluxStatementResult> statements)
    {
        _encoder.BeginDocument(statements.Count);
        foreach ((int id, InfluxStatementResult statement) in statements.Index())
        {
            StatementPart part = Whole(id, statement);
            var times = new ResultTimes(statement.Zone, _format.EpochUnitNs);
            _encoder.BeginStatement(part);
            foreach (InfluxSeries series in statement.Series)
            {
                await WriteSeriesAsync(new Chunk([new RowRange(series, 0, series.RowCount)], IsPartial: false), times);
            }

            _encoder.EndStatement(part);
        }

        _encoder.EndDocument();
    }

    // The chunks before an error stay partial, and the error has a document of its own.
    private async Task WriteChunksAsync(IAsyncEnumerable<ResultPart> parts)
    {
        var cutter = new ChunkCutter(_format.ChunkRows!.Value);
        await foreach ((int id, InfluxStatementResult statement, bool isLast) in parts)
        {
            ReportInCsv(statement);
            (var partial, var times) = (new StatementPart(id, null, [], 1, IsPartial: true), new ResultTimes(statement.Zone, _format.EpochUnitNs));
            foreach (Chunk chunk in statement.Series.SelectMany(cutter.Add))
            {
                await WriteChunkAsync(partial, chunk, times);
            }

            if (isLast)
            {
                Chunk rest = cutter.Take(isPartial: statement.Error is not null);
                if (rest is { IsPartial: true, Rows.Count: > 0 })
                {
                    await WriteChunkAsync(partial, rest, times);
                    rest = rest with { Rows = [] };
                }

                await WriteChunkAsync(Whole(id, statement) with { SeriesCount = Math.Min(1, rest.Rows.Count) }, rest, times);
            }
        }
    }

    private async ValueTask WriteChunkAsync(StatementPart statement, Chunk chunk, ResultTimes times)
    {
        _encoder.BeginDocument(statementCount: 1);
        _encoder.BeginStatement(statement);
        if (chunk.Rows.Count > 0)
        {
            await WriteSeriesAsync(chunk, times);
        }

        _encoder.EndStatement(statement);
        _encoder.EndDocument();
    }

    private async ValueTask WriteSeriesAsync(Chunk chunk, ResultTimes times)
    {
        var part = new SeriesPart(chunk.Rows[0].Series, chunk.Rows.Sum(rows => rows.Count), chunk.IsPartial);
        _encoder.BeginSeries(part);
        int batchRows = 1 + (CellsPerBatch / Math.Max(1, part.Series.Columns.Count));
        foreach ((InfluxSeries series, int first, int count) in chunk.Rows)
        {
            for (int start = first; start < first + count; start += batchRows)
            {
                _encoder.WriteRows(series, start, Math.Min(start + batchRows, first + count), times);
                await _output.FlushIfLargeAsync(_stop);
            }
        }

        _encoder.EndSeries(part);
    }

    private StatementMessage[] MessagesOf(InfluxStatementResult statement)
    {
        IEnumerable<string> warnings = StaleData.WarningsOf(_output.Context).Concat(statement.Warnings);
        return [.. warnings.Select(StatementMessage.Warning), .. statement.Hints.Select(StatementMessage.Hint)];
    }

    private StatementPart Whole(int id, InfluxStatementResult statement) => new(
        id,
        statement.Exception is { } error ? Failure.Of(error, clientLeft: false).Message : null,
        MessagesOf(statement),
        statement.Series.Count,
        IsPartial: false);
}
