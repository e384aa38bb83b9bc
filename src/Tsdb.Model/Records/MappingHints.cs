using System.Reflection;
using Tsdb.Model.Schema;

namespace Tsdb.Model.Records;

/// <summary>Finds what is valid in a record type, but stores its records otherwise than its author probably expects.</summary>
/// <remarks>These are no errors, and are not corrected, because released programs have stored series this way.</remarks>
internal static class MappingHints
{
    public static string[] Of(Type type, RecordProperty[] properties) =>
        [.. OfInterfaces(type, properties).Concat(OfTime(properties)).Select(hint => QueryHint.Prefix + hint)];

    private static IEnumerable<string> OfInterfaces(Type type, RecordProperty[] properties) =>
        from inherited in UndeclaredMembers.InterfaceProperties(type)
        from property in properties
        where property.Name == inherited.Name && LacksAttributesOf(property.Info, inherited)
        select $"The attributes of {RecordProperty.NameOf(inherited)} do not apply to {property}, because a class does not inherit those of an interface. " +
            "Repeat them in the class.";

    private static bool LacksAttributesOf(PropertyInfo own, PropertyInfo inherited) => RecordAttributes.OfColumn(own) is []
        && (RecordAttributes.OfColumn(inherited) is not [] || RecordAttributes.Find<TsdbIgnoreAttribute>(inherited) is not null);

    private static IEnumerable<string> OfTime(RecordProperty[] properties)
    {
        if (Array.Find(properties, property => property.IsTime) is not { } time)
        {
            return properties.Where(LooksLikeTime).Take(1).Select(property =>
                $"The property {property} is a field, and its records get the time of the write, because only a DateTimeOffset or DateTime can be the time. " +
                "Convert it with [TsdbConverter], or confirm that it is a field with [TsdbField].");
        }

        return time.IsNullable && time.OwnColumn is not (RecordProperty.TimeColumn or "timestamp")
            ? [$"The property {time} is the time of its records, so null is stored as the time of the write. " +
                $"Make it a field with [TsdbField(\"{time.OwnColumn}\")], or confirm that it is the time with [TsdbField(\"time\")]."]
            : [];
    }

    private static bool LooksLikeTime(RecordProperty property) =>
        RecordAttributes.OfColumn(property.Info) is [] && (property.Type == typeof(DateOnly) || property.Column is "timestamp" or "time_stamp");
}
