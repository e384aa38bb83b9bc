namespace Tsdb.Model.Reading;

/// <summary>
/// A moment in the order of writes. Selections that share it see the same batches, each of them whole. It keeps memory and files from being freed until it is
/// disposed; cursors that were opened before stay valid.
/// </summary>
internal interface IReadPoint : IDisposable;
