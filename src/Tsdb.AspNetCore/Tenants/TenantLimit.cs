using System.Globalization;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded.Configuration;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.AspNetCore.Tenants;

/// <summary>A kind of tenant limit.</summary>
/// <param name="Name">Its name in parameters, errors and the file TENANTS.</param>
/// <param name="Description">What it limits.</param>
/// <param name="Range">The allowed values, as text.</param>
/// <param name="Min">The minimum value.</param>
/// <param name="Max">The maximum value.</param>
/// <param name="Parse">Parses a value; throws <see cref="FormatException"/>.</param>
internal sealed record TenantLimit(string Name, string Description, string Range, long Min, long Max, Func<string, long> Parse)
{
    public static TenantLimit SamplesPerSecond { get; } = new(
        "samples_per_second", "Maximum average ingestion rate, in samples per second", "a positive integer", 1, long.MaxValue, Number);

    public static TenantLimit Series { get; } = new("series", "Maximum series in memory", "a positive integer", 1, long.MaxValue, Number);

    public static TenantLimit Bytes { get; } = new("bytes", "Maximum storage size", "a size such as 10GiB", 1, long.MaxValue, Quantity.ReadSize);

    /// <summary>Concurrent queries.</summary>
    public static TenantLimit Queries { get; } = new("queries", "Maximum concurrent queries", "1 to 10000", 1, 10_000, Number);

    /// <summary>The total memory of the tenant's queries.</summary>
    public static TenantLimit QueryBytes { get; } = new(
        "query_bytes", "Maximum memory of all of the tenant's queries", "a size of at least 1MiB", 1 << 20, long.MaxValue, Quantity.ReadSize);

    /// <summary>The retention, in seconds.</summary>
    public static TenantLimit Retention { get; } = new(
        "retention", "Maximum retention of samples and rollups", "1h to 100y", TimeSpan.SecondsPerHour, 36_500 * TimeSpan.SecondsPerDay,
        text => (long)Quantity.ReadDuration(text).TotalSeconds);

    public static TenantLimit RuleGroups { get; } = new("rule_groups", "Maximum groups in the ruler API", "a positive integer", 1, long.MaxValue, Number);

    public static TenantLimit RulesPerGroup { get; } = new(
        "rules_per_group", "Maximum rules in a group of the ruler API", "a positive integer", 1, long.MaxValue, Number);

    /// <summary>The shortest interval of a group of the ruler API, in seconds.</summary>
    public static TenantLimit RuleInterval { get; } = new(
        "rule_interval", "Minimum interval of a group of the ruler API", "1s to 1d", 1, TimeSpan.SecondsPerDay,
        text => (long)Quantity.ReadDuration(text).TotalSeconds);

    public static IReadOnlyList<TenantLimit> All { get; } =
        [SamplesPerSecond, Series, Bytes, Queries, QueryBytes, Retention, RuleGroups, RulesPerGroup, RuleInterval];

    /// <summary>Reads a parameter: a value, <c>none</c>, or <c>default</c>, which gives null.</summary>
    /// <exception cref="RequestException">The value is invalid.</exception>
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
