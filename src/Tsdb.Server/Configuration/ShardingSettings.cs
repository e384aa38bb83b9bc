using Tsdb.Embedded.Configuration;

namespace Tsdb.Server.Configuration;

/// <summary>The settings of a cluster with several shard groups.</summary>
internal static class ShardingSettings
{
    private const int MaxNameLength = 63; // of a DNS label, so that a StatefulSet's name fits

    public static Setting<string?> Group { get; } = new(
        "Cluster:Group", "NAME", $"1 to {MaxNameLength} ASCII letters, digits, '.', '-' or '_', or none", "none",
        "Shard group to join or create, at the first start. Without it a node joins group 1, or becomes a gateway if that has 3 members.")
    {
        Default = null,
        Parse = (string text, out string? value) =>
        {
            value = text == "none" ? null : text;
            return text.Length is > 0 and <= MaxNameLength && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '_');
        },
    };

    public static Setting<long> MoveRate { get; } = SettingTypes.Size(
        "Cluster:MoveRate", 50L << 20, 64L << 10, 1L << 40, "Maximum bytes per second of history that this node sends for moves.");
}
