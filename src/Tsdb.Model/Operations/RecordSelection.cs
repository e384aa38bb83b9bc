using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Tsdb.Model.Records;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Model.Operations;

/// <summary>A <see cref="TsdbFilter"/> as InfluxQL. Immutable.</summary>
/// <remarks>
/// Older rows may have a tag as a field, or an enum as a number. A condition on both forms cannot use the index, so a selection starts with the plain
/// statement, and <see cref="Covering"/> widens it when the database warns of another form.
/// </remarks>
internal sealed record RecordSelection
{
    private static readonly ConditionalWeakTable<Type, RecordProperty[]> KnownProperties = [];

    private readonly string _measurement;
    private readonly RecordProperty[] _properties; // none for dictionaries
    private readonly List<TagCondition> _tags = [];
    private readonly List<string> _times = [];
    private readonly long? _minTimeNs;
    private readonly long? _maxTimeNs;

    /// <exception cref="ArgumentException">The type cannot be mapped, or the filter does not fit it.</exception>
    public RecordSelection([DynamicallyAccessedMembers(ApiArguments.RecordMembers)] Type type, TsdbFilter filter)
    {
        ArgumentNullException.ThrowIfNull(filter);
        ApiArguments.CheckRange(filter.Start, filter.End);
        bool isDictionary = DictionaryCells.CanBeReadAs(type);
        _measurement = filter.Measurement
            ?? (isDictionary ? throw new ArgumentException("A filter for dictionaries needs a Measurement.", nameof(filter)) : RecordType.MeasurementOf(type));
        if (!LineSyntax.IsMeasurement(_measurement))
        {
            throw new ArgumentException($"\"{_measurement}\" is not a valid measurement.", nameof(filter));
        }

        (Limit, IsDescending) = (filter.Limit, filter.Descending);
        _properties = isDictionary ? [] : PropertiesOf(type);
        RecordProperty[] tags = [.. _properties.Where(property => property.IsTag)];
        foreach ((string name, object? value) in filter.Tags)
        {
            RecordProperty? tag = tags.FirstOrDefault(tag => tag.Name == name) ?? tags.FirstOrDefault(tag => tag.Column == name);
            _tags.Add(tag is not null || isDictionary ? ConditionOf(name, tag, value) : throw new ArgumentException(
                $"{type.Name} has no tag \"{name}\". Its properties with [TsdbTag]: {string.Join(", ", tags.Select(tag => tag.Name).DefaultIfEmpty("none"))}.",
                nameof(filter)));
        }

        // A record that is read with the time of the end may be stored at any nanosecond of that tick.
        var range = TimeRange.Between(filter.Start ?? DateTimeOffset.MinValue, filter.End ?? DateTimeOffset.MaxValue);
        long endNs = Timestamps.AddSaturating(range.MaxTimeNs, TimeSpan.NanosecondsPerTick - 1);
        if (range.MinTimeNs > Timestamps.EarliestNs)
        {
            _minTimeNs = Math.Min(range.MinTimeNs, Timestamps.LatestNs);
            _times.Add($"time >= {Bind(_minTimeNs)}");
        }

        if (endNs < Timestamps.LatestNs)
        {
            _maxTimeNs = Math.Max(endNs, Timestamps.EarliestNs);
            _times.Add($"time <= {Bind(_maxTimeNs)}");
        }
    }

    /// <summary>The most rows; null for all. Do not run a selection of none, because <c>LIMIT 0</c> means all.</summary>
    public int? Limit { get; init; }

    public bool IsDescending { get; init; }

    public string Select =>
        $"SELECT {string.Join(", ", Columns)} {Clauses}" +
        (IsDescending ? " ORDER BY time DESC" : "") + (Limit is null ? "" : string.Create(CultureInfo.InvariantCulture, $" LIMIT {Limit}"));

    /// <summary>Deletes the rows of <see cref="Select"/>. Without <c>ONLY</c>, it would also delete from the other retention policies.</summary>
    /// <exception cref="ArgumentException">The filter has a limit.</exception>
    public string Delete => Limit is null
        ? $"DELETE ONLY {Clauses}"
        : throw new ArgumentException("A deletion takes no Limit. Select the records to delete with Start, End and Tags. Nothing was deleted.");

    public Dictionary<string, object> Parameters { get; private init; } = [];

    /// <summary>The columns that rows have in several forms.</summary>
    private string[] Changed { get; init; } = [];

    /// <summary>True once a wildcard has proved ambiguous, because a metric is named like a field.</summary>
    private bool NamesColumns { get; init; }

    private bool IsPlain => Changed is [] && !NamesColumns && Casts is null;

    /// <summary>By field, the casts that together read all its values, once <see cref="WithEachType"/> has listed them.</summary>
    private OrderedDictionary<string, string[]>? Casts { get; init; }

    private IEnumerable<string> Columns => (IsPlain, _properties) switch
    {
        (true, _) => PlainColumns(),
        (_, []) => EachType(),
        _ => _properties.SelectMany(FormsOf),
    };

    private string Clauses => $"FROM {LineSyntax.Quote(_measurement)}{(_tags is [] && _times is [] ? "" : " WHERE ")}" +
        string.Join(" AND ", _tags.Select(TextOf).Concat(_times));

    /// <summary>The tags of conditions that, as fields, would be no text. Such a condition matches no older row, and the database has no warning.</summary>
    public IEnumerable<string> TypedTags => _properties
        .Where(tag => tag.IsTag && !tag.IsString && !Changed.Contains(tag.Column) && _tags.Exists(condition => condition.Column == tag.Column))
        .Select(tag => tag.Column);

    public string ShowFields => $"SHOW FIELD KEYS FROM {LineSyntax.Quote(_measurement)}";

    /// <summary>Returns <see cref="Select"/> without text; null unless each tag has one form and is compared with one value.</summary>
    public PlainSelection? AsPlain() => IsPlain && _tags.TrueForAll(condition => condition.Operator == "=")
        ? new PlainSelection(_measurement, TagAliases(), [.. _tags.Select(ValueOf)], _minTimeNs, _maxTimeNs, Limit, IsDescending)
        : null;

    /// <summary>Returns the selection that also reads the values which a warning reports as omitted; null if there is none.</summary>
    public RecordSelection? Covering(ColumnWarning warning)
    {
        if (warning.Problem == ColumnProblem.UnrecordedFields)
        {
            return _properties is not [] && IsPlain ? this with { NamesColumns = true } : null;
        }

        RecordProperty? changed = Array.Find(
            _properties, property => !property.IsTime && property.Column == warning.Name && (warning.Problem == ColumnProblem.FieldAndTag || IsEnum(property)));
        if (changed is null || Changed.Contains(changed.Column))
        {
            return null;
        }

        Dictionary<string, object> parameters = new(Parameters);
        foreach (TagCondition condition in _tags.Where(condition => condition.Column == changed.Column))
        {
            foreach (string form in FieldFormsOf(changed))
            {
                if (AsField(changed, form, Parameters[condition.Parameter[1..]]) is not { } value)
                {
                    return null;
                }

                parameters.Add($"{condition.Parameter[1..]}_{form}", value);
            }
        }

        return this with { Changed = [.. Changed, changed.Column], Parameters = parameters };
    }

    /// <summary>Refuses a filter for dictionaries such as <c>["sitte"] = null</c>. No type vouches for the name, and every row lacks that tag.</summary>
    /// <exception cref="ArgumentException">The measurement exists, and has no such tag.</exception>
    public async Task CheckTagsAsync(ITsdb db, string? database, CancellationToken cancellationToken)
    {
        string[] names = _properties is [] ? [.. _tags.Where(MatchesAbsence).Select(condition => condition.Column)] : [];
        if (names is [])
        {
            return;
        }

        string query = $"SHOW TAG KEYS FROM {LineSyntax.Quote(_measurement)}; {ShowFields}";
        TsdbTableResult keys = await db.QueryInfluxQLAsync(query, null, database, cancellationToken).ConfigureAwait(false);
        string[] tags = [.. keys.Tables.Where(table => table.Statement == 0).SelectMany(table => table.Rows).Select(row => $"{row[0]}")];
        if (keys.Tables.Count > 0 && names.Except(tags).FirstOrDefault() is { } unknown)
        {
            throw new ArgumentException(
                $"The measurement {_measurement} has no tag \"{unknown}\", so that condition would match every row. Nothing was deleted. " +
                $"Its tags: {string.Join(", ", tags.DefaultIfEmpty("none"))}.");
        }
    }

    /// <summary>Returns true if <see cref="WithEachType"/> may avoid a warning: it reads each type of a field, and only the columns of a record.</summary>
    public bool NeedsEachType(ColumnWarning warning) =>
        Casts is null && (_properties is [] ? warning.Problem != ColumnProblem.FieldAndTag : Array.Exists(_properties, property => property.IsField));

    /// <summary>Returns the selection that has a column for each type of a field, such as 21.5 and "unavailable".</summary>
    /// <param name="fields">The result of <see cref="ShowFields"/>.</param>
    public RecordSelection WithEachType(TsdbTableResult fields) => this with
    {
        Casts = new(fields.Tables.Where(table => table.Name == _measurement).SelectMany(table => table.Rows)
            .GroupBy(row => $"{row[0]}", row => $"{row[1]}", (field, types) => KeyValuePair.Create(field, CastsOf([.. types])))),
    };

    // Booleans and numbers share a series, in which true is 1. No cast tells them apart, so such a field keeps its warning.
    private static string[] CastsOf(string[] types)
    {
        bool hasBooleansAmongNumbers = types.Contains("boolean") && types.Any(type => type is not ("boolean" or "string"));
        return types.Contains("string") && !hasBooleansAmongNumbers ? [.. DictionaryCells.Forms.Intersect(types)] : ["field"];
    }

    private static RecordProperty[] PropertiesOf([DynamicallyAccessedMembers(ApiArguments.RecordMembers)] Type type) =>
        KnownProperties.TryGetValue(type, out RecordProperty[]? known) ? known : KnownProperties.GetOrAdd(type, RecordType.PropertiesOf(type));

    private static bool IsEnum(RecordProperty property) => property.Type.IsEnum && !property.Values.HasConverter;

    // What an earlier version of the type stored, as a tag or a field, if it had an integer in place of the enum.
    private static object NumberOf(RecordProperty tag, string text) =>
        Convert.ChangeType(tag.ValueOf(text)!, Enum.GetUnderlyingType(tag.Type), CultureInfo.InvariantCulture);

    private static string[] FieldFormsOf(RecordProperty property) => IsEnum(property) ? ["string", "integer"] : ["field"];

    // InfluxQL can neither test that a field is absent, nor match a number with a pattern.
    private static object? AsField(RecordProperty tag, string form, object value) => value switch
    {
        "" => null,
        string text when form == "integer" => NumberOf(tag, text),
        string text => tag.Values.ToField(tag.ValueOf(text)!).ToObject(),
        string[] texts => texts.Contains("") ? null : texts.Select(text => AsField(tag, form, text)).ToArray(),
        _ => tag.IsString ? value : null,
    };

    private IEnumerable<string> EachType() =>
    [
        "*::tag",
        .. from field in Casts!
           from form in field.Value
           select $"{LineSyntax.Quote(field.Key)}::{form} AS {LineSyntax.Quote(field.Key + RecordColumns.FormSeparator + form)}",
    ];

    private IEnumerable<string> FormsOf(RecordProperty property)
    {
        string[] fields = (IsEnum(property) ? null : Casts?.GetValueOrDefault(property.Column)) ?? FieldFormsOf(property);
        string[] forms = property.IsTag ? ["tag", .. fields] : [.. fields, "tag"];
        return from form in forms
               where !property.IsTime
               let alias = form == forms[0] ? property.Column : property.Column + RecordColumns.FormSeparator + form
               select $"{LineSyntax.Quote(property.Column)}::{form} AS {LineSyntax.Quote(alias)}";
    }

    // The wildcard has no column for a tag that was empty in every record.
    private KeyValuePair<string, string>[] TagAliases() =>
    [
        .. from tag in _properties
           where tag.IsTag && tag.Type == typeof(string) && !tag.IsNullable
           select KeyValuePair.Create(tag.Column, $"{tag.Column}{RecordColumns.FormSeparator}tag"),
    ];

    private IEnumerable<string> PlainColumns() => TagAliases().Select(tag => $"{LineSyntax.Quote(tag.Key)}::tag AS {LineSyntax.Quote(tag.Value)}").Prepend("*");

    private KeyValuePair<string, string> ValueOf(TagCondition condition) => new(condition.Column, (string)Parameters[condition.Parameter[1..]]);

    private bool MatchesAbsence(TagCondition condition) => Parameters[condition.Parameter[1..]] switch
    {
        Regex pattern => pattern.IsMatch(""),
        string[] texts => texts.Contains(""),
        var text => text is "",
    };

    private TagCondition ConditionOf(string name, RecordProperty? tag, object? value)
    {
        (string column, string subject) = (tag?.Column ?? name, tag?.Name ?? name);
        if (value is Regex)
        {
            return new TagCondition(column, "=~", Bind(value));
        }

        IEnumerable<object?>? items = tag?.Type.IsInstanceOfType(value) == true ? null : ParameterValues.ItemsOf(value);
        string[] texts = [.. (items ?? [value]).Select(item => StoredValues.Tag(item, subject, tag))];
        if (tag is not null && IsEnum(tag))
        {
            texts = [.. texts.Union(texts.Where(text => text is not "").Select(text => StoredValues.Tag(NumberOf(tag, text), subject)))];
        }

        return items is null && texts is [var only] ? new TagCondition(column, "=", Bind(only)) : new TagCondition(column, "IN", Bind(texts));
    }

    // Without a cast, the database warns if the name is also a field. With ::tag, it would take older rows for ones that lack the tag.
    private string TextOf(TagCondition condition)
    {
        (string column, string comparison) = (LineSyntax.Quote(condition.Column), $"{condition.Operator} {condition.Parameter}");
        if (!Changed.Contains(condition.Column))
        {
            return $"{column} {comparison}";
        }

        string[] forms = FieldFormsOf(_properties.Single(property => property.Column == condition.Column));
        return $"({column}::tag {comparison}{string.Concat(forms.Select(form => $" OR {column}::{form} {comparison}_{form}"))})";
    }

    private string Bind(object value)
    {
        string name = $"p{Parameters.Count}";
        Parameters.Add(name, value);
        return $"${name}";
    }

    private sealed record TagCondition(string Column, string Operator, string Parameter);
}
