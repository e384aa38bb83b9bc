using System.Globalization;
using System.Text.Json;
using Tsdb.Server.Access;
using Tsdb.Server.Configuration;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Tenants;

/// <summary>One of the limits that a tenant can have.</summary>
/// <param name="Name">As parameters, errors and the file TENANTS call it.</param>
/// <param name="Description">What it limits.</param>
/// <param name="Range">What it can be, in words.</param>
/// <param name="Min">Its least value.</param>
/// <param name="Max">Its greatest.</param>
/// <param name="Parse">Reads a value as people write it; throws <see cref="FormatException"/>.</param>
internal sealed record TenantLimit(string Name, string Description, string Range, long Min, long Max, Func<string, long> Parse)
{
    /// <summary>Samples a second.</summary>
    public static TenantLimit SamplesPerSecond { get; } = new(
        "samples_per_second", "Samples that it may write in a second, on average", "a number above 0", 1, long.MaxValue, Number);

    /// <summary>Series in memory.</summary>
    public static TenantLimit Series { get; } = new("series", "Series that it may have in memory", "a number above 0", 1, long.MaxValue, Number);

    /// <summary>Bytes stored.</summary>
    public static TenantLimit Bytes { get; } = new("bytes", "What it may store", "a size such as 10GiB", 1, long.MaxValue, Quantity.ReadSize);

    /// <summary>Queries at once.</summary>
    public static TenantLimit Queries { get; } = new("queries", "Its queries that are evaluated at once", "1 to 10000", 1, 10_000, Number);

    /// <summary>The memory of these together.</summary>
    public static TenantLimit QueryBytes { get; } = new(
        "query_bytes", "The memory of its queries together", "a size of at least 1MiB", 1 << 20, long.MaxValue, Quantity.ReadSize);

    /// <summary>Seconds for which samples are kept.</summary>
    public static TenantLimit Retention { get; } = new(
        "retention", "How long its samples and rollups are kept at most", "1h to 100y", TimeSpan.SecondsPerHour, 36_500 * TimeSpan.SecondsPerDay,
        text => (long)Quantity.ReadDuration(text).TotalSeconds);

    /// <summary>All of them.</summary>
    public static IReadOnlyList<TenantLimit> All { get; } = [SamplesPerSecond, Series, Bytes, Queries, QueryBytes, Retention];

    /// <summary>As answers call it.</summary>
    public string JsonName => JsonNamingPolicy.CamelCase.ConvertName(string.Concat(Name.Split('_').Select(CultureInfo.InvariantCulture.TextInfo.ToTitleCase)));

    /// <summary>Reads a parameter: a value, <c>none</c>, or <c>default</c>, which gives null.</summary>
    /// <exception cref="RequestException">It is none of these.</exception>
    public long? Read(string text)
    {
        try
        {
            return text == "default" ? null
                : text == "none" ? TenantEntry.Unlimited
                : Parse(text) is var value && value >= Min && value <= Max ? value
                : throw new FormatException();
        }
        catch (Exception error) when (error is FormatException or OverflowException)
        {
            throw RequestException.InvalidParameter(Name, $"it is \"{text}\", but must be {Range}, none or default");
        }
    }

    private static long Number(string text) => long.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture);
}
