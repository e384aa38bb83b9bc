using System.Reflection;
using System.Text.Json;

namespace Tsdb.Model.Records;

/// <summary>A property of a record type, and the tag, field or time that it maps to.</summary>
internal sealed class RecordProperty
{
    public const string TimeColumn = "time";

    private readonly MethodInvoker _getter;

    /// <exception cref="ArgumentException">The property cannot be mapped.</exception>
    public RecordProperty(PropertyInfo info, ValueMapping values)
    {
        Info = info;
        Values = values;
        TsdbTagAttribute? tag = RecordAttributes.Find<TsdbTagAttribute>(info);
        TsdbFieldAttribute? field = RecordAttributes.Find<TsdbFieldAttribute>(info);
        if (tag is not null && field is not null)
        {
            throw new ArgumentException($"The property {this} is both a tag and a field.");
        }

        _getter = MethodInvoker.Create(info.GetMethod!);
        OwnColumn = tag?.Name ?? field?.Name ?? JsonNamingPolicy.SnakeCaseLower.ConvertName(info.Name);
        IsTag = tag is not null;
        IsNullable = new NullabilityInfoContext().Create(info).ReadState != NullabilityState.NotNull;
        bool isInstant = field?.Name is null or TimeColumn && (values.StoredType == typeof(DateTimeOffset) || values.StoredType == typeof(DateTime));
        bool isStatedDate = OwnColumn == TimeColumn && values.StoredType == typeof(DateOnly);
        CanBeTime = !IsTag && (isInstant || isStatedDate);
    }

    public PropertyInfo Info { get; }

    public ValueMapping Values { get; }

    /// <summary>The type of its values, without <see cref="Nullable{T}"/>.</summary>
    public Type Type => Values.Type;

    public string Name => Info.Name;

    /// <summary>Its column, unless it is the time.</summary>
    public string OwnColumn { get; }

    public string Column => IsTime ? TimeColumn : OwnColumn;

    public bool IsTag { get; }

    public bool CanBeTime { get; }

    /// <summary>Set by <see cref="RecordType"/>, which chooses among the dates.</summary>
    public bool IsTime { get; set; }

    public bool IsField => !IsTag && !IsTime;

    public bool IsNullable { get; }

    /// <summary>True for a string without a converter.</summary>
    public bool IsString => Type == typeof(string) && !Values.HasConverter;

    public static string NameOf(MemberInfo member) => $"{member.ReflectedType!.Name}.{member.Name}";

    public object? GetValue(object record) => _getter.Invoke(record);

    /// <summary>Converts a cell of a <see cref="TsdbTable"/> to a value of the property; null if it has none.</summary>
    /// <exception cref="TsdbRecordException">The cell does not fit.</exception>
    public object? ValueOf(object? cell) => cell switch
    {
        null or "" when IsTag => IsString && !IsNullable ? "" : null, // an empty tag is an absent one
        "" when Values.StoredType.IsValueType => null, // likewise, in a projection without attributes
        null => null,
        _ when IsTime && Values.StoredType == typeof(DateOnly) && DateOf(cell) is { } date => Values.FromCell(date, Column),
        _ => Values.FromCell(cell, Column),
    };

    public override string ToString() => NameOf(Info);

    // The rows of one date that were kept side by side are some nanoseconds after midnight. A later time is no date, and fails the read.
    private static DateOnly? DateOf(object cell) =>
        ((cell as TimeCell)?.Value ?? cell) is DateTimeOffset { TimeOfDay.TotalSeconds: < 1 } time ? DateOnly.FromDateTime(time.DateTime) : null;
}
