using System.Collections.Concurrent;
using System.Text.Json;
using Tsdb.Client;
using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Metamorphic.Tests.Deployments;
using Tsdb.Model.Errors;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.Metamorphic.Tests;

/// <summary>Eight writers send the same keys with their own values, by each rule and interface, while nodes crash.</summary>
public sealed class ConcurrentRuleTests
{
    private const int Writers = 8;
    private const long FirstSecond = 1_743_285_600;

    private static readonly (TsdbDuplicates Rule, string Way, string Name)[] Tables =
    [
        .. from rule in Enum.GetValues<TsdbDuplicates>()
           from way in (string[])["lines", "posts", "records"]
           select (rule, way, $"{way}_{rule}".ToLowerInvariant()),
    ];

    [TestCase(nameof(Layout.Server))]
    [TestCase(nameof(Layout.Replicas))]
    [TestCase(nameof(Layout.ShardGroups))]
    public async Task Writers_WithTheSameKeys_GetWhatTheirRuleSays(string name)
    {
        (Layout layout, var random) = (Enum.Parse<Layout>(name), new Random(TestSize.Seed));
        await using var deployment = Deployment.Create(layout, Tuning.Draw(random));
        await deployment.StartAsync();
        ConcurrentBag<(string Table, int Key, int Writer, bool IsAccepted)> outcomes = [];
        Task trouble = MakeTroubleAsync();

        await Task.WhenAll([trouble, .. Enumerable.Range(0, Writers).Select(WriteAsync)]);

        foreach ((TsdbDuplicates rule, _, string table) in Tables)
        {
            ILookup<int, int> stored = await ReadAsync(await deployment.ReaderAsync(), table);
            foreach (var key in outcomes.Where(outcome => outcome.Table == table).GroupBy(outcome => outcome.Key))
            {
                int[] accepted = [.. key.Where(outcome => outcome.IsAccepted).Select(outcome => outcome.Writer)];
                string what = $"{table}, key {key.Key}";
                Assert.That(accepted, Has.Length.EqualTo(rule == TsdbDuplicates.Reject ? 1 : key.Count()), what);
                Assert.That(stored[key.Key].Count(), Is.EqualTo(rule == TsdbDuplicates.Keep ? accepted.Length : 1), what);
                Assert.That(stored[key.Key], Is.SubsetOf(accepted), what);
            }
        }

        async Task MakeTroubleAsync()
        {
            for (int round = 0; round < TestSize.Of(quick: 2, full: 12); round++)
            {
                await ProgressAsync();
                Node node = deployment.Nodes[random.Next(deployment.Nodes.Count)];
                await node.Database.Storage.FlushAsync(CancellationToken.None);
                await (layout == Layout.ShardGroups ? ((ClusterDeployment)deployment).MoveAsync(random.Next(4) * 256, 256, random.Next(3)) : ProgressAsync());
                await (layout == Layout.Replicas ? ((ClusterDeployment)deployment).FailOverAsync() : deployment.RestartAsync(node, crashes: true));
            }

            await ProgressAsync();
        }

        Task ProgressAsync()
        {
            int goal = outcomes.Count + (2 * Writers * Tables.Length);
            return Eventually.HoldsAsync(() => Task.FromResult(outcomes.Count >= goal), Eventually.MaxWait, () => "The writers stand still.");
        }

        async Task WriteAsync(int writer)
        {
            Uri[] addresses = [.. deployment.Nodes.Select(node => node.Caller.Address)];
            using var handler = new WithoutRetryAfter();
            await using var client = new TsdbClient(new TsdbClientOptions { Endpoints = addresses, Handler = handler });
            for (int key = 0; !trouble.IsCompleted; key++)
            {
                var row = new Entry($"k{key % 16}", DateTimeOffset.FromUnixTimeSeconds(FirstSecond + key), writer, $"w{writer}");
                foreach ((TsdbDuplicates rule, string way, string table) in Tables)
                {
                    bool isAccepted = await (way == "records" ? SendAsync(client, table, rule, row) : SendAsync(addresses, RequestOf(table, rule, way, row)));
                    outcomes.Add((table, key, writer, isAccepted));
                }
            }
        }
    }

    private static Request RequestOf(string table, TsdbDuplicates rule, string way, Entry row)
    {
        (string, string?)[] parameters = [("db", "d"), ("precision", "s"), ("duplicates", $"{rule}".ToLowerInvariant())];
        long time = row.Time.ToUnixTimeSeconds();
        return way == "lines"
            ? Request.Post("/write", parameters).With($"{table},id={row.Id} writer={row.Writer},name=\"{row.Name}\" {time}")
            : Request.Post("/api/v1/import/table", [.. parameters, ("measurement", table), ("columns", "time:time,id:tag,name:string")])
                .With($"time,id,writer,name\n{time},{row.Id},{row.Writer},{row.Name}\n");
    }

    // A writer that gets no answer repeats its request at the next node.
    private static async Task<bool> SendAsync(Uri[] addresses, Request request)
    {
        using var timeout = new CancellationTokenSource(Eventually.MaxWait);
        for (int attempt = Random.Shared.Next(addresses.Length); ; attempt++)
        {
            Task<Reply> sending = new Caller(addresses[attempt % addresses.Length]).SendAsync(request);
            await ((Task)sending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (sending.IsCompletedSuccessfully && await sending is { Status: < 500 } reply)
            {
                Assert.That(reply.IsSuccess || reply.Text.Contains("has a different", StringComparison.Ordinal), reply.Text);
                return reply.IsSuccess;
            }

            await Task.Delay(50, timeout.Token);
        }
    }

    private static async Task<bool> SendAsync(TsdbClient client, string table, TsdbDuplicates rule, Entry row)
    {
        try
        {
            await client.WriteRecordsAsync([row], new TsdbWriteOptions { Database = "d", Measurement = table, Duplicates = rule });
            return true;
        }
        catch (TsdbException refusal) when ($"{refusal}".Contains("has a different", StringComparison.Ordinal))
        {
            return false;
        }
    }

    // Returns the writers of each key's rows.
    private static async Task<ILookup<int, int>> ReadAsync(Caller reader, string table)
    {
        Reply reply = await reader.RequireAsync(Request.Get("/query", ("db", "d"), ("epoch", "s"), ("q", $"SELECT writer, \"name\" FROM {table}")));
        JsonElement[] rows = [.. JsonElement.Parse(reply.Text).GetProperty("results")[0].GetProperty("series")[0].GetProperty("values").EnumerateArray()];
        Assert.That(rows.Where(row => $"w{row[1]}" != $"{row[2]}").Select(row => $"{row}"), Is.Empty, $"{table} has rows of two writers");
        return rows.ToLookup(row => (int)(row[0].GetInt64() - FirstSecond), row => row[1].GetInt32());
    }

    // A crash here is a failed disk, for which the dying node asks its clients to wait a minute.
    private sealed class WithoutRetryAfter() : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            HttpResponseMessage response = await base.SendAsync(request, cancellationToken);
            response.Headers.RetryAfter = null;
            return response;
        }
    }

    private sealed record Entry([property: TsdbTag] string Id, DateTimeOffset Time, double Writer, string Name);
}
