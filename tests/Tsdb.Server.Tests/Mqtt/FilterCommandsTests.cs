using Tsdb.Server.Mqtt;

namespace Tsdb.Server.Tests.Mqtt;

public sealed class FilterCommandsTests
{
    [Test]
    public async Task RunNextAsync_AnswersTheRepetitionsOfItsCommand_ButNoOther()
    {
        var commands = new FilterCommands();
        var renewal = new TaskCompletionSource<string?>();
        Task<string?> first = commands.SendAsync(FilterCommand.Renew);
        Task running = commands.RunNextAsync(_ => renewal.Task);
        (Task<string?> repeated, Task<string?> other) = (commands.SendAsync(FilterCommand.Renew), commands.SendAsync(FilterCommand.Replace));

        renewal.SetResult(null);
        await running;
        commands.Close();

        Assert.That(await Task.WhenAll(first, repeated, other), Is.EqualTo([null, null, FilterCommands.NoConnection]));
    }

    [Test]
    public async Task Close_RefusesACommandThatHasFailed_AndLaterOnes()
    {
        var commands = new FilterCommands();
        Task<string?> failed = commands.SendAsync(FilterCommand.Renew);
        await Assert.ThrowsAsync<IOException>(() => commands.RunNextAsync(_ => throw new IOException()));

        commands.Close();

        Assert.That(await Task.WhenAll(failed, commands.SendAsync(FilterCommand.Renew)), Is.All.EqualTo(FilterCommands.NoConnection));
    }
}
