namespace Tsdb;

/// <summary>Stores the values of one type as those of another. Apply it with <see cref="TsdbConverterAttribute"/>.</summary>
/// <typeparam name="TValue">The type of the property, without <see cref="Nullable{T}"/>.</typeparam>
/// <typeparam name="TStored">A type that needs no converter, such as <see cref="string"/>, <see cref="long"/> or <see cref="Guid"/>.</typeparam>
/// <remarks>An instance is used by many threads. It never receives null, and must not return it. Its exceptions are wrapped to name the property.</remarks>
public abstract class TsdbConverter<TValue, TStored> : IValueConverter
    where TValue : notnull
    where TStored : notnull
{
    Type IValueConverter.ValueType => typeof(TValue);

    Type IValueConverter.StoredType => typeof(TStored);

    /// <summary>Returns what is stored for a value.</summary>
    public abstract TStored Write(TValue value);

    /// <summary>Returns the value for which <see cref="Write"/> returned <paramref name="stored"/>.</summary>
    public abstract TValue Read(TStored stored);

    object? IValueConverter.Write(object value) => Write((TValue)value);

    object? IValueConverter.Read(object stored) => Read((TStored)stored);
}
