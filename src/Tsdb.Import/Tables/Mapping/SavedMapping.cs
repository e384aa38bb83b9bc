using System.IO.Hashing;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using NodaTime;
using Tsdb.Import.Csv;
using Tsdb.Import.Lines;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Import.Tables.Mapping;

/// <summary>What a table remembers of its imports. Authoritative: docs/formats/state-records.md#mappings.</summary>
/// <param name="Version">The version of the format.</param>
/// <param name="Time">The keys of the columns that are joined to the time.</param>
/// <param name="Options">The parameters that say how times and numbers are written.</param>
/// <param name="Columns">Every column that an import has had.</param>
/// <param name="Imports">The last imports of files, oldest first.</param>
internal sealed record SavedMapping(int Version, string[] Time, IReadOnlyDictionary<string, string> Options, SavedColumn[] Columns, SavedImport[] Imports)
{
    public const int MaxBytes = 2 << 20;

    private const int CurrentVersion = 1;
    private const int MaxImportsLength = 64 << 10;

    public static SavedMapping Empty { get; } = new(CurrentVersion, [], new Dictionary<string, string>(), [], []);

    public static string[] OptionNames { get; } =
    [
        ImportParameters.TimeFormat, ImportParameters.DateOrder, ImportParameters.TimeZone, ImportParameters.Precision, ImportParameters.DecimalSeparator,
        ImportParameters.TextEncoding,
    ];

    /// <param name="json">Null for a table without a mapping.</param>
    /// <exception cref="MalformedMessageException">It is invalid.</exception>
    public static SavedMapping Parse(string? json)
    {
        try
        {
            SavedMapping? mapping = json is null ? Empty : JsonSerializer.Deserialize(json, MappingJson.Default.SavedMapping);
            return (mapping is null ? "it is null" : mapping.FindFault()) is { } fault ? throw new JsonException($"{fault}.") : mapping!;
        }
        catch (JsonException error)
        {
            throw new MalformedMessageException($"The mapping of the table is invalid: {error.Message}");
        }
    }

    /// <summary>Returns the entity tag of a stored mapping, or of none.</summary>
    public static string TagOf(string? json) => json is null ? "\"none\"" : $"\"{XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(json)):x16}\"";

    /// <summary>Adds what an import has learned. Returns null if another import has since given one of its names to another column.</summary>
    /// <param name="learned">The mapping of that import.</param>
    /// <param name="before">The mapping that it began with.</param>
    public SavedMapping? With(SavedMapping learned, SavedMapping before)
    {
        var columns = new OrderedDictionary<string, SavedColumn>(Columns.Select(column => KeyValuePair.Create(column.Key, column)));
        SavedColumn[] added = [.. Columns.Except(before.Columns)];
        foreach (SavedColumn column in learned.Columns.Except(before.Columns).Except(added))
        {
            if (added.Any(other => other.Key == column.Key || other.Source == column.Source))
            {
                return null;
            }

            columns[column.Key] = column;
        }

        // The notation belongs to the time column.
        bool keepsTime = learned.Time is [] || learned.Time.SequenceEqual(Time);
        return this with
        {
            Time = keepsTime ? Time : learned.Time,
            Options = new SortedDictionary<string, string>(learned.Options.UnionBy(keepsTime ? Options : Empty.Options, option => option.Key).ToDictionary()),
            Columns = [.. columns.Values],
        };
    }

    /// <summary>Returns true if an earlier file began and ended at midnight in a zone, as one of dates alone does for which that zone was stated.</summary>
    public bool HasLocalDates(NamedZone? zone)
    {
        return zone is not null && Array.Exists(Imports, import => IsMidnight(import.Rows.MinTimeNs) && IsMidnight(import.Rows.MaxTimeNs));

        bool IsMidnight(long timeNs) => Instant.FromUnixTimeMilliseconds(Timestamps.ToMilliseconds(timeNs)).InZone(zone.Rules).TimeOfDay == LocalTime.Midnight;
    }

    /// <summary>Adds an import, and forgets the oldest beyond a size.</summary>
    public SavedMapping With(SavedImport import)
    {
        if (Array.Exists(Imports, known => known.IsOfSameFile(import) && known.Rows.IsSameAs(import.Rows)) || LengthOf(import) > MaxImportsLength)
        {
            return this;
        }

        int length = 0;
        return this with { Imports = [.. Imports.Append(import).Reverse().TakeWhile(one => (length += LengthOf(one)) <= MaxImportsLength).Reverse()] };

        static int LengthOf(SavedImport one) => JsonSerializer.Serialize(one, MappingJson.Default.SavedImport).Length;
    }

    /// <exception cref="MalformedMessageException">It is too large.</exception>
    public string ToJson() => JsonSerializer.Serialize(this, MappingJson.Default.SavedMapping) is { Length: <= MaxBytes } json
        && Columns.Length <= CsvColumns.MaxColumns
        ? json
        : throw new MalformedMessageException($"The table would have over {CsvColumns.MaxColumns} columns, or a mapping of over {MaxBytes} bytes.");

    private string? FindFault()
    {
        if (Version != CurrentVersion)
        {
            return $"its version is {Version}, but this release reads {CurrentVersion}";
        }

        if (Array.Exists(Columns, column => column is null) || Array.Exists(Imports, import => import is null))
        {
            return "a list has null";
        }

        if (Imports.SelectMany(import => import.Gaps ?? []).Any(gap => gap is not [var first, var last] || first > last))
        {
            return "a gap is not its first and last day";
        }

        Array.ForEach(Columns, column => column.ToColumn());
        ImportParameters.Read(ImportFormat.Csv, name => name == ImportParameters.TimeZone ? null : Options.GetValueOrDefault(name)); // zones differ by system
        return Options.Keys.Except(OptionNames).Select(name => $"{name} is not one of the options {string.Join(", ", OptionNames)}")
            .Concat(Columns.CountBy(column => column.Key).Where(key => key.Value > 1).Select(key => $"several columns have the key {key.Key}"))
            .Concat(Columns.Where(column => !LineSyntax.IsKey(column.Key)).Select(column => $"\"{column.Key}\" cannot be a key"))
            .Concat(Time.Except(Columns.Select(column => column.Key)).Select(key => $"the time has {key}, which is not the key of a column"))
            .FirstOrDefault();
    }
}

/// <summary>A name in the imported files, and its column.</summary>
/// <param name="Source">Its header, or the path of its JSON member.</param>
/// <param name="Key">Identifies it in the parameter <c>columns</c>.</param>
/// <param name="Role">Null while it has had no value.</param>
/// <param name="Name">The name of its tag or field; null for its key.</param>
internal sealed record SavedColumn(string Source, string Key, string? Role = null, string? Name = null)
{
    /// <exception cref="MalformedMessageException">The role or name is invalid.</exception>
    public TableColumn? ToColumn() => Role is null ? null : TableColumn.Of(Key, Role, Name, definition: $"{Key}:{Role}");
}

/// <summary>Where the rows of a file went, so that they can be replaced even by rows with other times or tags.</summary>
/// <param name="File">A hash of its bytes.</param>
/// <param name="Policy">The retention policy; empty for the default one.</param>
/// <param name="Rows">Its rows.</param>
/// <param name="Gaps">The first and last day since 1970 of long runs without any; null for none.</param>
internal sealed record SavedImport(string File, string Policy, RowSelection Rows, long[][]? Gaps = null)
{
    public const long DayNs = 86_400 * Timestamps.NsPerSecond;

    /// <summary>Returns its rows without the gaps, where any rows are those of other writers.</summary>
    public RowSelection[] ToParts() =>
        Rows.Without((Gaps ?? []).Select(gap => Rows with { MinTimeNs = gap[0] * DayNs, MaxTimeNs = ((gap[1] + 1) * DayNs) - 1 }));

    public bool IsOfSameFile(SavedImport other) => (File, Policy) == (other.File, other.Policy);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true, UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(SavedMapping))]
internal sealed partial class MappingJson : JsonSerializerContext;
