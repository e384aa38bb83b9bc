using Tsdb.Model.Records;

namespace Tsdb;

/// <summary>Maps record types that cannot have attributes, such as those of another assembly.</summary>
public static class TsdbMapping
{
    /// <summary>Sets the mapping of a type and its subclasses for the whole process. Call it before the type is first written or read.</summary>
    /// <param name="configure">Describes the mapping: <c>map => map.Tag(order => order.Shop).Time(order => order.PlacedAt)</c>.</param>
    /// <exception cref="ArgumentException">An expression is not a member of the type.</exception>
    /// <exception cref="InvalidOperationException">The type has another mapping, or was used without one. An equal mapping may be registered again.</exception>
    public static void Register<T>(Action<TsdbMappingBuilder<T>> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        var builder = new TsdbMappingBuilder<T>();
        configure(builder);
        RecordAttributes.Register(typeof(T), builder.Build());
    }
}
