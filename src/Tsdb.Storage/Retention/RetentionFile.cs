using System.Collections.Immutable;
using System.Text.Json;
using Tsdb.Model.Errors;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Storage.Records;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Retention;

/// <summary>The content of the RETENTION file. Part of the file formats (docs/formats/state-files.md#retention).</summary>
/// <param name="Written">The system time when it was written.</param>
/// <param name="Limits">The limits then in force. A scope that is not listed was unlimited, so a missing file allows no removal.</param>
/// <param name="Former">The limits in their grace period, oldest first.</param>
internal sealed record RetentionFile(DateTimeOffset Written, ImmutableDictionary<RetentionScope, RetentionLimit> Limits, IReadOnlyList<FormerLimit> Former)
{
    public const string Name = "RETENTION";
    public const int Version = 1;

    private static readonly (MatchType Type, string Symbol)[] Operators =
        [(MatchType.Equal, "="), (MatchType.NotEqual, "!="), (MatchType.Matches, "=~"), (MatchType.NotMatches, "!~")];

    /// <summary>True if a missing size limit means that there was none. Releases before 0.7.0 had size limits, but did not record them.</summary>
    public bool ListsSizeLimits { get; init; }

    /// <summary>Reads the file's bytes.</summary>
    /// <exception cref="CorruptionException">The file is corrupt.</exception>
    /// <exception cref="DataFolderException">The file has a newer format version.</exception>
    public static RetentionFile Decode(ReadOnlySpan<byte> bytes, string path) => ChecksummedJson.Decode(bytes, path, root =>
        root.GetProperty("version").GetInt32() is > Version and int version
            ? throw new DataFolderException(path, $"{path} has format version {version}, but this release reads only up to version {Version}.")
            : new RetentionFile(
                root.GetProperty("written").GetDateTimeOffset(),
                Entries(root, "limits", "sizeLimits").ToImmutableDictionary(ReadScope, ReadLimit),
                [.. Entries(root, "former", "formerSizeLimits").Select(ReadFormer).OrderBy(former => former.Since)])
            {
                ListsSizeLimits = root.TryGetProperty("sizeLimits", out _),
            });

    /// <summary>Returns bytes that identify a scope.</summary>
    public static byte[] KeyOf(RetentionScope scope) => ChecksummedJson.Encode(json => Write(json, scope, RetentionLimit.Unlimited));

    public byte[] Encode() => ChecksummedJson.Encode(json =>
    {
        json.WriteNumber("version", Version);
        json.WriteString("written", Written.UtcDateTime);
        WriteLimits(json, "limits", "former", scope => scope is not SizeScope);
        if (ListsSizeLimits)
        {
            WriteLimits(json, "sizeLimits", "formerSizeLimits", scope => scope is SizeScope);
        }
    });

    private static IEnumerable<JsonElement> Entries(JsonElement root, string name, string optionalName) => root.GetProperty(name).EnumerateArray()
        .Concat(root.TryGetProperty(optionalName, out JsonElement more) ? more.EnumerateArray() : Enumerable.Empty<JsonElement>());

    private void WriteLimits(Utf8JsonWriter json, string name, string formerName, Func<RetentionScope, bool> includes)
    {
        WriteObjects(
            json,
            name,
            Limits.Where(limit => includes(limit.Key)).OrderBy(limit => limit.Key.Describe(id => $"{id.Value:x8}"), StringComparer.Ordinal),
            limit => Write(json, limit.Key, limit.Value));
        WriteObjects(json, formerName, Former.Where(former => includes(former.Scope)), former =>
        {
            Write(json, former.Scope, former.Limit);
            json.WriteString("since", former.Since.UtcDateTime);
            json.WriteBoolean("tieredOnly", former.IsTieredOnly);
        });
    }

    private static void Write(Utf8JsonWriter json, RetentionScope scope, RetentionLimit limit)
    {
        switch (scope)
        {
            case SizeScope:
                json.WriteString("scope", "size");
                json.WriteNumber("maxBytes", limit.MaxBytes);
                break;
            case RollupScope rollups:
                json.WriteString("scope", "rollups");
                json.WriteNumber("resolutionNs", rollups.ResolutionNs);
                break;
            case TenantScope tenant:
                json.WriteString("scope", "tenant");
                json.WriteNumber("tenant", tenant.Tenant.Value);
                break;
            case PolicyScope policy:
                json.WriteString("scope", "policy");
                json.WriteNumber("tenant", policy.Tenant.Value);
                json.WriteString("database", policy.Database);
                json.WriteString("policy", policy.Label);
                break;
            default:
                json.WriteString("scope", "samples");
                WriteObjects(json, "rules", limit.Rules, rule => Write(json, rule));
                break;
        }

        Write(json, limit.Period);
    }

    private static void Write(Utf8JsonWriter json, RetentionRule rule)
    {
        if (rule.Tenant is { } tenant)
        {
            json.WriteNumber("tenant", tenant.Value);
        }

        WriteObjects(json, "matchers", rule.Matchers, matcher =>
        {
            json.WriteString("name", matcher.Name);
            json.WriteString("operator", Operators.First(known => known.Type == matcher.Type).Symbol);
            json.WriteString("value", matcher.Value);
        });
        Write(json, rule.Retention);
    }

    public static void Write(Utf8JsonWriter json, TimeSpan? period, string name = "periodNs")
    {
        if (period is { } finite)
        {
            json.WriteNumber(name, finite.Ticks * TimeSpan.NanosecondsPerTick);
        }
    }

    private static void WriteObjects<T>(Utf8JsonWriter json, string name, IEnumerable<T> items, Action<T> writeMembers)
    {
        json.WriteStartArray(name);
        foreach (T item in items)
        {
            json.WriteStartObject();
            writeMembers(item);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static FormerLimit ReadFormer(JsonElement entry) =>
        new(ReadScope(entry), ReadLimit(entry), entry.GetProperty("since").GetDateTimeOffset(), entry.GetProperty("tieredOnly").GetBoolean());

    private static RetentionScope ReadScope(JsonElement entry) => Text(entry, "scope") switch
    {
        "samples" => new SamplesScope(),
        "size" => new SizeScope(),
        "rollups" => new RollupScope(entry.GetProperty("resolutionNs").GetInt64()),
        "tenant" => new TenantScope(ReadTenant(entry)),
        "policy" => new PolicyScope(ReadTenant(entry), Text(entry, "database"), Text(entry, "policy")),
        var other => throw new FormatException($"unknown scope {other}"),
    };

    private static RetentionLimit ReadLimit(JsonElement entry) =>
        new(ReadPeriod(entry), entry.TryGetProperty("rules", out JsonElement rules) ? [.. rules.EnumerateArray().Select(ReadRule)] : [])
        {
            MaxBytes = entry.TryGetProperty("maxBytes", out JsonElement size) ? size.GetInt64() : long.MaxValue,
        };

    private static RetentionRule ReadRule(JsonElement rule) => new([.. rule.GetProperty("matchers").EnumerateArray().Select(ReadMatcher)], ReadPeriod(rule))
    {
        Tenant = rule.TryGetProperty("tenant", out _) ? ReadTenant(rule) : null,
    };

    private static LabelMatcher ReadMatcher(JsonElement matcher) =>
        new(Operators.First(known => known.Symbol == Text(matcher, "operator")).Type, Text(matcher, "name"), Text(matcher, "value"));

    public static TimeSpan? ReadPeriod(JsonElement entry, string name = "periodNs") =>
        entry.TryGetProperty(name, out JsonElement period) ? TimeSpan.FromTicks(period.GetInt64() / TimeSpan.NanosecondsPerTick) : null;

    private static TenantId ReadTenant(JsonElement entry) => new(entry.GetProperty("tenant").GetUInt32());

    private static string Text(JsonElement entry, string name) => entry.GetProperty(name).GetString() ?? throw new FormatException($"{name} is null");
}
