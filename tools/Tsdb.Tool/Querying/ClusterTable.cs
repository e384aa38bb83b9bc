using System.Globalization;
using System.Text.Json;
using Spectre.Console;
using Tsdb.Tool.Display;

namespace Tsdb.Tool.Querying;

/// <summary>Lays out the nodes of a cluster as a table.</summary>
internal static class ClusterTable
{
    /// <summary>One row for each node; what is wrong with it stands last.</summary>
    /// <param name="nodes">The <c>nodes</c> of the response; the first is the node that was queried.</param>
    public static Table Of(JsonElement nodes)
    {
        Table table = new Table().RoundedBorder().AddColumns("node", "role", "lag", "clients", "version", "last seen", "error");
        double now = nodes[0].GetProperty("lastHeard").GetDouble();
        foreach (JsonElement node in nodes.EnumerateArray())
        {
            table.AddTextRow(
                Style.Plain,
                Address(node, "clusterAddress"),
                Text(node, "task"),
                Lag(node),
                Address(node, "clientAddress"),
                Text(node, "version"),
                node.TryGetProperty("lastHeard", out JsonElement lastSeen) ? $"{Seconds(now - lastSeen.GetDouble())} ago" : "never",
                Text(node, node.TryGetProperty("trouble", out _) ? "trouble" : "tierError"));
        }

        return table;
    }

    /// <summary>One row per member of a cluster with automatic failover.</summary>
    /// <param name="members">The <c>nodes</c> of the response.</param>
    /// <param name="isSharded">True to add each member's shard group.</param>
    public static Table OfMembers(JsonElement members, bool isSharded)
    {
        Table table = new Table().RoundedBorder().AddColumns(["#", "node", .. IfSharded("group"), "role", "data", "lag", "clients", "version"]);
        foreach (JsonElement member in members.EnumerateArray().OrderBy(member => member.GetProperty("number").GetInt32()))
        {
            bool isReachable = !member.TryGetProperty("trouble", out _);
            table.AddTextRow(
                Style.Plain,
                [
                    $"{member.GetProperty("number")}",
                    Address(member, "clusterAddress"),
                    .. IfSharded(Text(member, "group")),
                    isReachable ? Text(member, "task") : "unreachable",
                    isReachable ? DataState(member) : "",
                    Lag(member),
                    Address(member, "clientAddress"),
                    Text(member, "version"),
                ]);
        }

        return table;

        string[] IfSharded(string cell) => isSharded ? [cell] : [];
    }

    /// <summary>One row for each setting, or for each of its values where it has several.</summary>
    /// <param name="settings">The <c>settings</c> of the response.</param>
    public static Table OfSettings(JsonElement settings)
    {
        Table table = new Table().RoundedBorder().AddColumns("setting", "value");
        foreach (JsonProperty setting in settings.EnumerateObject())
        {
            foreach ((int i, JsonElement value) in setting.Value.EnumerateArray().Index())
            {
                table.AddTextRow(Style.Plain, i == 0 ? setting.Name : "", value.GetString()!);
            }
        }

        return table;
    }

    // The shard counts cannot describe a group that owns no shards, but they are all that a server without shard groups reports.
    private static string DataState(JsonElement member)
    {
        if (member.TryGetProperty("isInSync", out JsonElement isInSync))
        {
            return isInSync.GetBoolean() ? "in sync" : "not in sync";
        }

        int shards = member.GetProperty("copies").GetInt32();
        return shards == 0 ? "none" : member.GetProperty("copiesInSync").GetInt32() == shards ? "in sync" : "not in sync";
    }

    private static string Lag(JsonElement node) =>
        node.TryGetProperty("completeThrough", out JsonElement through) ? Seconds(node.GetProperty("lastHeard").GetDouble() - through.GetDouble()) : "";

    private static string Seconds(double seconds) => string.Create(CultureInfo.InvariantCulture, $"{Math.Max(0, seconds):0} s");

    private static string Text(JsonElement node, string name) => node.TryGetProperty(name, out JsonElement text) ? text.GetString()! : "";

    // Host and port are what a person would type.
    private static string Address(JsonElement node, string name) =>
        Uri.TryCreate(Text(node, name), UriKind.Absolute, out Uri? address) ? $"{address.Host}:{address.Port}" : "";
}
