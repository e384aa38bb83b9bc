using System.Globalization;
using System.Reflection;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Tsdb.Model.Records;

/// <summary>Refuses to write a type that would be stored otherwise than it reads. Such a type can still read the rows that it has.</summary>
/// <remarks>Applying what was probably meant would move the rows of existing programs to other series or times.</remarks>
internal static partial class MappingChecks
{
    private const double FirstSecond = 946_684_800;
    private const double EndSecond = 2_524_608_000;

    /// <exception cref="ArgumentException">The type must say what it means.</exception>
    public static void Check(Type type, RecordProperty[] properties)
    {
        foreach (PropertyInfo inherited in UndeclaredMembers.InterfaceProperties(type))
        {
            CheckAttributes(type, inherited, Array.Find(properties, property => property.Name == inherited.Name));
        }

        if (!properties.Any(property => property.IsTime) && Array.Find(properties, MayBeTime) is { } date)
        {
            throw UnstatedTime(date);
        }
    }

    /// <summary>Checks the values of the first record of a type that has no time.</summary>
    /// <exception cref="ArgumentException">A number may be its time.</exception>
    public static void CheckFirstRecord(object record, RecordProperty[] properties)
    {
        foreach (RecordProperty property in properties.Where(property => !HasRole(property.Info)))
        {
            if (property.GetValue(record) is { } value && IsUnixTime(property.Column, property.Values.ToStored(value)))
            {
                throw UnstatedTime(property);
            }
        }
    }

    /// <summary>Returns true for the name of a number or text that is probably a time, such as <c>timestamp_ms</c> or <c>createdAt</c>.</summary>
    public static bool IsNameOfTime(string name) => NameOfTime().IsMatch(name);

    /// <summary>Returns true for a number that both its name and its size suggest to be a Unix time, such as <c>OpenTime</c> or <c>dt</c>.</summary>
    /// <remarks>Neither is enough: a <c>dt</c> of 0.01 is a step, and 1,700,000,000 is also a count of bytes, or a response time in nanoseconds.</remarks>
    public static bool IsUnixTime(string name, object? value)
    {
        if (value is not (int or uint or long or ulong or double or decimal) || UnitOf(Convert.ToDouble(value, CultureInfo.InvariantCulture)) is not { } unit)
        {
            return false;
        }

        string words = JsonNamingPolicy.SnakeCaseLower.ConvertName(name);
        Match match = NameOfInstant().Match(words);
        bool fitsUnit = !match.Groups["unit"].Success || match.Groups["unit"].Value == unit;
        return match.Success && fitsUnit && !WordOfOtherTime().IsMatch(words);
    }

    [GeneratedRegex("time_?stamp|^unix_?(time|sec|m)|^(ts|time|date|date_?time)$|_at$|(?-i:[a-z]At$)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex NameOfTime();

    [GeneratedRegex(
        "(^t|^created|^millis|^(last_)?(updated?|modified|changed)|(^|_)(time|ts|dt|date|datetime|epoch|unix|utc|stamp|when))" +
        "(_(?<unit>s|ms|us|ns)|_(sec|milli|micro|nano)[a-z]*)?$")]
    private static partial Regex NameOfInstant();

    // A length of time, or a time that describes something else than the record, such as last_seen_time.
    [GeneratedRegex(
        "(^|_)(response|request|up|down|elapsed|duration|latency|delay|wait|idle|busy|cpu|gpu|gc|io|user|kernel|processor|wall|run|running|exec|execution|" +
        "process|processing|query|load|render|build|compile|connect|read|write|pause|sleep|lap|cycle|frame|trip|life|total|sum|avg|average|mean|min|max|" +
        "real|boot|last(?!_(updated?|modified|changed)(_|$))|next|expiry|expire|expiration)_")]
    private static partial Regex WordOfOtherTime();

    // The unit in which a number is a time from 2000 to 2049; null if there is none.
    private static string? UnitOf(double number) => number switch
    {
        >= FirstSecond and < EndSecond => "s",
        >= FirstSecond * 1e3 and < EndSecond * 1e3 => "ms",
        >= FirstSecond * 1e6 and < EndSecond * 1e6 => "us",
        >= FirstSecond * 1e9 and < EndSecond * 1e9 => "ns",
        _ => null,
    };

    private static ArgumentException UnstatedTime(RecordProperty date)
    {
        string remedy = date.Values.StoredType == typeof(DateOnly) ? "[TsdbField(\"time\")]" : "a [TsdbConverter] to DateTimeOffset";
        return new ArgumentException(
            $"The property {date} looks like a time, but its records would get the time of the write. " +
            $"If it is their time, give it {remedy}. If it is a field, give it [TsdbField(\"{date.Column}\")].");
    }

    private static void CheckAttributes(Type type, PropertyInfo inherited, RecordProperty? property)
    {
        if (property is not null && LacksAttributesOf(property.Info, inherited))
        {
            throw new ArgumentException(
                $"The attributes of {RecordProperty.NameOf(inherited)} do not apply to {property}, because a class does not inherit those of an interface. " +
                $"Repeat them there, or keep the property a field with [TsdbField(\"{property.Column}\")].");
        }

        bool isUnseenTag = property is null && Has<TsdbTagAttribute>(inherited) && !Has<TsdbIgnoreAttribute>(inherited);
        if (isUnseenTag && !UndeclaredMembers.Properties(type).Any(own => own.Name == inherited.Name))
        {
            throw new ArgumentException(
                $"The tag {RecordProperty.NameOf(inherited)} would not be stored, because {type.Name} has no public property of that name. " +
                "Add one, with [TsdbTag] or [TsdbIgnore].");
        }
    }

    // A property that is stated to be a tag or a field has answered the question. A converter alone does not say which it is.
    private static bool LacksAttributesOf(PropertyInfo own, PropertyInfo inherited)
    {
        bool lacksRole = HasRole(inherited) || Has<TsdbIgnoreAttribute>(inherited);
        bool lacksConverter = Has<TsdbConverterAttribute>(inherited) && !Has<TsdbConverterAttribute>(own);
        return !HasRole(own) && (lacksRole || lacksConverter);
    }

    private static bool MayBeTime(RecordProperty property)
    {
        Type stored = property.Values.StoredType;
        bool isNumberOrText = !stored.IsEnum && Type.GetTypeCode(stored) is (>= TypeCode.Int32 and <= TypeCode.Decimal) or TypeCode.String;
        return !HasRole(property.Info) && (stored == typeof(DateOnly) || (isNumberOrText && IsNameOfTime(property.Column)));
    }

    private static bool HasRole(PropertyInfo property) => Has<TsdbTagAttribute>(property) || Has<TsdbFieldAttribute>(property);

    private static bool Has<TAttribute>(PropertyInfo property)
        where TAttribute : Attribute => RecordAttributes.Find<TAttribute>(property) is not null;
}
