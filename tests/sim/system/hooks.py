"""Lets checks and faults observe a method of the product, without changing what it does."""

from tests.sim.system.kernel import KERNEL


def before(owner, name, observe):
    """Calls `observe(machine, self, *arguments)` before each call."""
    usual = getattr(owner, name)

    def observed(*arguments, **options):
        observe(KERNEL.process.machine, *arguments)
        return usual(*arguments, **options)

    setattr(owner, name, observed)


def after(owner, name, observe):
    """The same after each call that raises nothing."""
    usual = getattr(owner, name)

    def observed(*arguments, **options):
        result = usual(*arguments, **options)
        observe(KERNEL.process.machine, *arguments)
        return result

    setattr(owner, name, observed)


def around(owner, name, wrap):
    """Calls `wrap(method, self, *arguments, **options)` instead, which must call the method."""
    usual = getattr(owner, name)
    setattr(owner, name, lambda *arguments, **options: wrap(usual, *arguments, **options))
