using System.Numerics;

namespace Tsdb.Server.Mqtt;

/// <summary>The positions of a filter's wildcards, as a subscription identifier of MQTT 5. With a topic that the filter matches, it gives the filter.</summary>
/// <remarks>Brokers store it: docs/formats/state-records.md#mqtt-session.</remarks>
internal static class FilterShape
{
    private const int MaxLevels = 26; // an identifier has 28 bits

    /// <summary>Returns the identifier; 0, which is none, for a filter with too many levels.</summary>
    public static uint Of(string filter)
    {
        string[] levels = filter.Split('/');
        bool hasTail = levels[^1] == "#";
        string[] single = hasTail ? levels[..^1] : levels;
        return single.Length > MaxLevels ? 0 : Append(single.Aggregate(1u, (shape, level) => Append(shape, level == "+")), hasTail);

        static uint Append(uint shape, bool bit) => (shape << 1) | (bit ? 1u : 0);
    }

    /// <summary>Returns the filter of a shape that matches a topic; null if there is none.</summary>
    public static string? FilterOf(uint shape, string topic)
    {
        string[] levels = topic.Split('/');
        (int count, bool hasTail) = (BitOperations.Log2(shape) - 1, (shape & 1) == 1);
        bool fits = hasTail ? levels.Length >= count : levels.Length == count;
        if (count < 0 || !fits)
        {
            return null;
        }

        IEnumerable<string> single = levels.Take(count).Select((level, i) => ((shape >> (count - i)) & 1) == 1 ? "+" : level);
        return string.Join('/', hasTail ? single.Append("#") : single);
    }
}
