using System.Reflection;

namespace Tsdb.Model.Records;

/// <summary>Finds the attributes of record types and their members. Those of a <see cref="TsdbMapping"/> replace the declared ones. Thread-safe.</summary>
internal static class RecordAttributes
{
    /// <summary>The key of the attributes of the type itself.</summary>
    public const string OwnKey = "";

    // Null for a type that was used without a mapping. Its writers and readers are cached, so it cannot get one later.
    private static readonly Dictionary<Type, Dictionary<string, Attribute[]>?> Mappings = []; // guarded by itself

    /// <summary>Sets the attributes of a type's members, by name.</summary>
    /// <exception cref="InvalidOperationException">The type has another mapping, or was used without one.</exception>
    public static void Register(Type type, Dictionary<string, Attribute[]> members)
    {
        lock (Mappings)
        {
            if (!Mappings.TryAdd(type, members) && !AreEqual(Mappings[type], members))
            {
                throw new InvalidOperationException(Mappings[type] is null
                    ? $"The type {type.Name} was already used without a mapping. Register the mapping when the program starts."
                    : $"The type {type.Name} already has another mapping.");
            }
        }
    }

    public static TAttribute? Find<TAttribute>(MemberInfo member)
        where TAttribute : Attribute =>
        Registered(member) is { } attributes
            ? attributes.OfType<TAttribute>().FirstOrDefault() ?? (member as Type)?.GetCustomAttribute<TAttribute>()
            : member.GetCustomAttribute<TAttribute>();

    /// <summary>Returns the attributes that decide a property's column and stored form.</summary>
    public static Attribute[] OfColumn(PropertyInfo property) =>
    [
        .. new Attribute?[] { Find<TsdbTagAttribute>(property), Find<TsdbFieldAttribute>(property), Find<TsdbConverterAttribute>(property) }
            .OfType<Attribute>(),
    ];

    private static Attribute[]? Registered(MemberInfo member)
    {
        string key = member is Type ? OwnKey : member.Name;
        lock (Mappings)
        {
            for (Type? type = member as Type ?? member.ReflectedType; type is not null; type = type.BaseType)
            {
                Mappings.TryAdd(type, null);
                if (Mappings[type]?.GetValueOrDefault(key) is { } attributes)
                {
                    return attributes;
                }
            }
        }

        return null;
    }

    // The tests of a web application run its startup code several times in one process.
    private static bool AreEqual(Dictionary<string, Attribute[]>? known, Dictionary<string, Attribute[]> members) =>
        known?.Count == members.Count && members.All(member => known.GetValueOrDefault(member.Key)?.SequenceEqual(member.Value) == true);
}
