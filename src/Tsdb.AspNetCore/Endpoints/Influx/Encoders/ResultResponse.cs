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

    private ResultResponse(HttpResponse response, ResultFormat format, CancellationToken stop)
    {
        (_format, _stop) = (format, stop);
        _output = new JsonOutput(response, suitsJsonGzip: format.ContentType == ResultFormat.Json);
        _encoder = format.CreateEncoder(_output);
    }

    /// <summary>Sends the results in the format that the request asks for.</summary>
    public static async Task WriteAsync(HttpContext context, IReadOnlyList<InfluxStatementResult> statements, CancellationToken stop)
    {
        var format = ResultFormat.Of(context);
        context.Response.ContentType = format.ContentType;
        if (format.ContentType == ResultFormat.Csv)
        {
            foreach (string warning in statements.SelectMany(statement => statement.Warnings).Distinct())
            {
                WarningHeader.Add(context.Response, warning);
            }
        }

        var response = new ResultResponse(context.Response, format, stop);
        await (format.ChunkRows is { } rows ? response.WriteChunksAsync(statements, rows) : response.WriteWholeAsync(statements));
        await response._output.EndAsync(stop);
    }

    private async Task WriteWholeAsync(IReadOnlyList<InfluxStatementResult> statements)
    {
        _encoder.BeginDocument(statements.Count);
        foreach ((int id, InfluxStatementResult statement) in statements.Index())
        {
            StatementPart part = Whole(id, statement);
            var times = new ResultTimes(statement, _format.EpochUnitNs);
            _encoder.BeginStatement(part);
            foreach (InfluxSeries series in statement.Series)
            {
                await WriteSeriesAsync(new SeriesPart(series, 0, series.RowCount), times);
            }

            _encoder.EndStatement(part);
        }

        _encoder.EndDocument();
    }

    private async Task WriteChunksAsync(IReadOnlyList<InfluxStatementResult> statements, int maxRows)
    {
        foreach ((int id, InfluxStatementResult statement) in statements.Index())
        {
            StatementPart last = Whole(id, statement) with { SeriesCount = Math.Min(1, statement.Series.Count) };
            var times = new ResultTimes(statement, _format.EpochUnitNs);
            if (statement.Series.Count == 0)
            {
                await WriteChunkAsync(last, series: null, times);
            }

            foreach ((int index, InfluxSeries series) in statement.Series.Index())
            {
                var part = new SeriesPart(series, 0, 0);
                do
                {
                    part = new SeriesPart(series, part.End, Math.Min(maxRows, series.RowCount - part.End));
                    bool isLast = !part.IsPartial && index == statement.Series.Count - 1;
                    await WriteChunkAsync(isLast ? last : last with { Warnings = [], IsPartial = true }, part, times);
                }
                while (part.IsPartial);
            }
        }
    }

    private async ValueTask WriteChunkAsync(StatementPart statement, SeriesPart? series, ResultTimes times)
    {
        _encoder.BeginDocument(statementCount: 1);
        _encoder.BeginStatement(statement);
        if (series is { } part)
        {
            await WriteSeriesAsync(part, times);
        }

        _encoder.EndStatement(statement);
        _encoder.EndDocument();
    }

    private async ValueTask WriteSeriesAsync(SeriesPart part, ResultTimes times)
    {
        _encoder.BeginSeries(part);
        int batchRows = 1 + (CellsPerBatch / Math.Max(1, part.Series.Columns.Count));
        for (int start = part.Start; start < part.End; start += batchRows)
        {
            _encoder.WriteRows(part.Series, start, Math.Min(start + batchRows, part.End), times);
            await _output.FlushIfLargeAsync(_stop);
        }

        _encoder.EndSeries(part);
    }

    private StatementPart Whole(int id, InfluxStatementResult statement) => new(
        id,
        statement.Error is { } error ? Failure.Translated(error) : null,
        [.. StaleData.WarningsOf(_output.Context), .. statement.Warnings],
        statement.Series.Count,
        IsPartial: false);
}
