using System.Text;
using Tsdb.Import.Tables.Converting;
using Tsdb.Import.Tables.Inputs;
using Tsdb.Import.Tables.Mapping;

namespace Tsdb.Ingest.Tests.Importing.Tables;

public sealed class CheckedTableTests
{
    [Test]
    public async Task ReadLines_CanceledAfterABatch_ReturnsNoOther([Values] bool keepsLines)
    {
        string file = "time,v\n" + string.Concat(Enumerable.Range(0, 100_000).Select(i => $"{1_700_000_000 + i},{i}\n"));
        using var input = new TableBytes(new MemoryStream(Encoding.UTF8.GetBytes(file)), () => new MemoryStream());
        TableMapping mapping = await TableMapping.InferAsync(input, TableRequest.Read(_ => null, "m", ConvertedTable.ReceivedNs), default);
        using CheckedTable table = await CheckedTable.CheckAsync(mapping, keepsLines ? () => new MemoryStream() : null, default);
        using var client = new CancellationTokenSource();
        await using IAsyncEnumerator<LineBatch> batches = table.ReadLinesAsync(client.Token).GetAsyncEnumerator();
        await batches.MoveNextAsync();

        await client.CancelAsync();

        await Assert.ThatAsync(async () => await batches.MoveNextAsync(), Throws.InstanceOf<OperationCanceledException>());
    }
}
