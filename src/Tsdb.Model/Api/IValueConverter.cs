namespace Tsdb;

/// <summary>A <see cref="TsdbConverter{TValue, TStored}"/> without its type arguments, which Native AOT cannot supply at run time.</summary>
internal interface IValueConverter
{
    Type ValueType { get; }

    Type StoredType { get; }

    object? Write(object value);

    object? Read(object stored);
}
