using System.Reflection;
using System.Text.RegularExpressions;

namespace Tsdb.Model.Records;

/// <summary>Refuses to write a type that would be stored otherwise than it reads. Such a type can still read the rows that it has.</summary>
/// <remarks>Applying what was probably meant would move the rows of existing programs to other series or times.</remarks>
internal static partial class MappingChecks
{
    /// <exception cref="ArgumentException">The type must say what it means.</exception>
    public static void Check(Type type, RecordProperty[] properties)
    {
        foreach (PropertyInfo inherited in UndeclaredMembers.InterfaceProperties(type))
        {
            CheckAttributes(type, inherited, Array.Find(properties, property => property.Name == inherited.Name));
        }

        if (!properties.Any(property => property.IsTime) && Array.Find(properties, MayBeTime) is { } date)
        {
            string remedy = date.Values.StoredType == typeof(DateOnly) ? "[TsdbField(\"time\")]" : "a [TsdbConverter] to DateTimeOffset";
            throw new ArgumentException(
                $"The property {date} looks like a time, but its records would get the time of the write. " +
                $"If it is their time, give it {remedy}. If it is a field, give it [TsdbField(\"{date.Column}\")].");
        }
    }

    /// <summary>Returns true for the name of a number or text that is probably a time, such as <c>timestamp_ms</c> or <c>createdAt</c>.</summary>
    public static bool IsNameOfTime(string name) => NameOfTime().IsMatch(name);

    [GeneratedRegex("time_?stamp|^unix_?(time|sec|m)|^(ts|time|date|date_?time)$|_at$|(?-i:[a-z]At$)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex NameOfTime();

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
