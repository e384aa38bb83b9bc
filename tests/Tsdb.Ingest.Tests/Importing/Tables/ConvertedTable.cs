using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Tsdb.Ingest.Importing.Lines;
using Tsdb.Ingest.Importing.Tables;
using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Ingest.Importing.Tables.Sources;

namespace Tsdb.Ingest.Tests.Importing.Tables;

/// <summary>A table as line protocol of the measurement m, received in January 2027. With open questions, it has no lines.</summary>
internal sealed record ConvertedTable(TableQuestion[] Questions, string[] Lines, RowConverter Converter)
{
    private const long ReceivedNs = 1_800_000_000_000_000_000;

    public static Task<ConvertedTable> OfAsync(string table, params (string Name, string Value)[] parameters) =>
        OfAsync(Encoding.UTF8.GetBytes(table), parameters);

    public static async Task<ConvertedTable> OfAsync(byte[] file, params (string Name, string Value)[] parameters)
    {
        var request = TableRequest.Read(parameters.ToDictionary().GetValueOrDefault, "m", ReceivedNs);
        var body = PipeReader.Create(new ReadOnlySequence<byte>(file));
        await using ImportText text = await ImportText.OpenAsync(body, request.Import.Encoding, ImportText.MaxSampleBytes, CancellationToken.None);
        var source = TableSource.Open(text, request.Import);
        await using IAsyncEnumerator<TableRow> rows = source.Rows.GetAsyncEnumerator();
        TableMapping mapping = await TableMapping.InferAsync(source, rows, request);
        TableQuestion[] questions = [.. mapping.Notation.Questions()];
        var converter = new RowConverter(mapping);
        if (questions.Length > 0)
        {
            return new ConvertedTable(questions, [], converter);
        }

        string[] lines = await mapping.AllRowsAsync(rows).Select(row => Encoding.UTF8.GetString(converter.Convert(row))).ToArrayAsync();
        return new ConvertedTable([], [.. lines.Where(line => line.Length > 0)], converter);
    }
}
