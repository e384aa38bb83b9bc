using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Metamorphic.Tests.Deployments;
using Tsdb.Metamorphic.Tests.Steps;

namespace Tsdb.Metamorphic.Tests.Drawing;

/// <summary>Draws the steps that must change nothing.</summary>
internal static class Upkeeps
{
    public static Upkeep Flush(Draw draw) => AtNode(draw, "flush", (_, node) => node.Database.Storage.FlushAsync(CancellationToken.None));

    public static Upkeep Compaction(Draw draw) => Post(draw, $"/api/v1/admin/tsdb/{draw.Pick("compact", "clean_tombstones")}");

    public static Upkeep Tiering(Draw draw) => Post(draw, "/api/v1/admin/tier/sync");

    public static Upkeep Restart(Draw draw) => AtNode(draw, "restart", (deployment, node) => deployment.RestartAsync(node, crashes: false));

    public static Upkeep Crash(Draw draw) => AtNode(draw, "crash", (deployment, node) => deployment.RestartAsync(node, crashes: true));

    public static Upkeep Restore(Draw draw) => AtNode(draw, "back up and restore", (deployment, node) => deployment.RestoreAsync(node));

    public static Upkeep Failover() => new("fail over", deployment => ((ClusterDeployment)deployment).FailOverAsync());

    public static Upkeep OlderCenter() => new("restore an older backup at the center", deployment => ((ForwardedDeployment)deployment).RevertCenterAsync());

    public static Upkeep Move(Draw draw)
    {
        (int first, int count, int group) = (draw.Random.Next(4) * 256, draw.Pick(128, 256), draw.Random.Next(3));
        return new($"move {count} shards from {first} on to group {group}", deployment => ((ClusterDeployment)deployment).MoveAsync(first, count, group));
    }

    /// <summary>Exports the rows, deletes them, and imports the file. Line protocol gets no metrics, since it would make tables of them.</summary>
    public static Upkeep ExportAndImport(Draw draw)
    {
        bool isJson = draw.OneIn(2);
        (string, string?) rows = ("match[]", isJson ? "{site=\"a\"}" : $"{{site=\"a\",__name__!~\"{string.Join('|', Writes.Metrics)}\"}}");
        (Request export, Request import) = isJson
            ? (Request.Get("/api/v1/export", rows, ("lossless", "true"), ("typed", "true")), Request.Post("/api/v1/import"))
            : (Request.Get("/api/v1/export", ("format", "lp")), Request.Post("/write", ("precision", "ns")));
        return new($"export and import {(isJson ? "JSON lines" : "line protocol")}", async deployment =>
        {
            Reply file = await (await deployment.ReaderAsync()).RequireAsync(export);
            IEnumerable<string> lines = file.Text.Split('\n')
                .Where(line => isJson || !Writes.Metrics.Any(name => line.Contains(name, StringComparison.Ordinal)));
            foreach (Request request in (Request[])[Request.Post("/api/v1/admin/tsdb/delete_series", rows), import.With(string.Join('\n', lines))])
            {
                await deployment.ChangeAsync(async caller => (await caller.RequireAsync(request)).Text, onlyWrites: false);
            }
        });
    }

    /// <summary>Lets the other tenant or site make a change.</summary>
    public static Upkeep OfNeighbor(Change change) => new($"the neighbor: {change}", deployment => change.Send(((SharedDeployment)deployment).Neighbor));

    private static Upkeep Post(Draw draw, string path) =>
        AtNode(draw, $"POST {path} at", (deployment, node) => deployment.OperatorOf(node).RequireAsync(Request.Post(path)));

    private static Upkeep AtNode(Draw draw, string text, Func<Deployment, Node, Task> act)
    {
        int number = draw.Random.Next(6); // a multiple of each number of nodes
        return new Upkeep(
            $"{text} node {number % 3} of a cluster, or the only one", deployment => act(deployment, deployment.Nodes[number % deployment.Nodes.Count]));
    }
}
